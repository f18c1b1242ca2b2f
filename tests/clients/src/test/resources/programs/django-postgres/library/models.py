from django.contrib.postgres.fields import ArrayField
from django.contrib.postgres.indexes import GinIndex
from django.contrib.postgres.search import SearchVector, SearchVectorField
from django.db import models


class Book(models.Model):
    title = models.CharField(max_length=80)
    summary = models.TextField()
    language = models.CharField(max_length=20, default="english")
    tags = ArrayField(models.CharField(max_length=20), default=list)
    years = ArrayField(models.IntegerField(), default=list)
    details = models.JSONField(default=dict)
    words = SearchVectorField(null=True)

    class Meta:
        ordering = ["title"]
        indexes = [
            GinIndex(fields=["words"], name="book_words", fastupdate=False),
            GinIndex(SearchVector("summary", config="english"), name="book_summary"),
            GinIndex(fields=["tags", "years"], name="book_arrays"),
            GinIndex(fields=["details"], name="book_details"),
        ]
