from decimal import Decimal

from django.contrib.auth.models import User
from django.db import IntegrityError, connection, models, transaction
from django.db.models import Count, F, OuterRef, Subquery, Sum, Window
from django.db.models.functions import Rank, TruncYear
from django.test import TestCase, TransactionTestCase

from .models import Product, Tag


class QueryTests(TestCase):
    @classmethod
    def setUpTestData(cls):
        cls.owner = User.objects.create(username="ada")
        products = Product.objects.bulk_create(
            Product(owner=cls.owner, name=f"Item {i}", price=i, stock=i, details={"size": i}) for i in range(5))
        Tag.objects.create(slug="new").product_set.add(*products[:2])

    def test_lookups(self):
        self.assertEqual(Product.objects.filter(name__istartswith="item", details__size__gte=3).count(), 2)
        self.assertEqual(Tag.objects.annotate(n=Count("product")).get().n, 2)
        self.assertEqual([each.price for each in Product.objects.order_by("-price").iterator(2)], [4, 3, 2, 1, 0])

    def test_aggregates(self):
        years = Product.objects.values(year=TruncYear("created")).annotate(total=Sum("price"))
        self.assertEqual([each["total"] for each in years], [Decimal(10)])
        ranked = Product.objects.annotate(rank=Window(Rank(), order_by=F("price").desc())).order_by("price")
        self.assertEqual([each.rank for each in ranked], [5, 4, 3, 2, 1])
        dearest = Product.objects.filter(owner=OuterRef("pk")).order_by("-price").values("name")[:1]
        self.assertEqual(User.objects.annotate(dearest=Subquery(dearest)).get().dearest, "Item 4")

    def test_changes(self):
        Product.objects.update_or_create(name="Item 1", defaults={"price": 9})
        self.assertEqual(Product.objects.filter(price=9).update(stock=F("stock") + 1), 1)
        with self.assertRaises(IntegrityError), transaction.atomic():
            Product.objects.create(owner=self.owner, name="Item 1", price=1, stock=1)
        self.owner.delete()
        self.assertFalse(Product.objects.exists())


class TransactionTests(TransactionTestCase):
    reset_sequences = True

    def test_foreign_keys_are_checked_at_commit(self):
        with self.assertRaises(IntegrityError), transaction.atomic():
            self.assertEqual(Product.objects.create(owner_id=99, name="orphan", price=1).id, 1)

    def test_schema_editor(self):
        Tag.objects.create(slug="kept")
        old = Tag._meta.get_field("slug")
        new = models.TextField(null=True, db_column="label")
        new.set_attributes_from_name("slug")
        new.model = Tag
        with connection.schema_editor() as editor:
            editor.alter_field(Tag, old, new, strict=True)
        with connection.schema_editor() as editor:
            editor.alter_field(Tag, new, old, strict=True)
        self.assertEqual(Tag.objects.get().slug, "kept")
