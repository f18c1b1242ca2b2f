from django.contrib.postgres.aggregates import ArrayAgg, JSONBAgg, StringAgg
from django.contrib.postgres.fields import HStoreField
from django.contrib.postgres.indexes import GinIndex, GistIndex
from django.contrib.postgres.search import SearchHeadline, SearchQuery, SearchRank, SearchVector, TrigramSimilarity
from django.db import connection
from django.db.models import F, QuerySet, Value
from django.db.models.functions import Cast
from django.test import TestCase, TransactionTestCase

from .models import Book

CHEESE, PAIN, RATS = "Cheese Making", "Le Pain Perdu à Orléans", "Rats and Cats"


def load() -> None:
    Book.objects.bulk_create([
        Book(title=CHEESE, summary="Recipes for aged cheeses, which rats love.", tags=["food", "craft"], years=[1999, 2005],
             details={"pages": 120, "formats": ["print", "audio"], "author": {"name": "Ada"}}),
        Book(title=PAIN, summary="Les meilleures recettes des boulangers.", language="french", tags=["food"], years=[2005],
             details={"pages": 80, "translator": None}),
        Book(title=RATS, summary="The fat cat chased fat rats away from the cheese.", details={"formats": ["print"]}),
    ])
    Book.objects.update(words=SearchVector("title", weight="A", config=F("language"))
                        + SearchVector("summary", weight="B", config=F("language")))


def titles(books: QuerySet) -> list[str]:
    return [book.title for book in books]


def found(**lookups: object) -> list[str]:
    return titles(Book.objects.filter(**lookups))


class LookupTests(TestCase):
    @classmethod
    def setUpTestData(cls) -> None:
        load()

    def test_search(self) -> None:
        self.assertEqual(found(summary__search="recipe"), [CHEESE])
        self.assertEqual(found(words=SearchQuery("cheese") & ~SearchQuery("cats")), [CHEESE])
        self.assertEqual(found(words=SearchQuery("recette", config="french") | SearchQuery("cat")), [PAIN, RATS])
        self.assertEqual(found(words=SearchQuery("fat rat", search_type="phrase")), [RATS])
        self.assertEqual(found(words=SearchQuery("chee:*A", search_type="raw")), [CHEESE])
        self.assertEqual(found(words=SearchQuery('rats -"aged cheese"', search_type="websearch")), [RATS])
        self.assertEqual(titles(Book.objects.annotate(all=SearchVector("title", "summary")).filter(all="make love")), [CHEESE])
        self.assertEqual(Book.objects.get(title=CHEESE).words, "'age':5B 'chees':1A,6B 'love':9B 'make':2A 'rat':8B 'recip':3B")

    def test_rank_and_headline(self) -> None:
        query = SearchQuery("rats")
        ranked = Book.objects.filter(words=query).annotate(
            rank=SearchRank(F("words"), query),
            dense=SearchRank(F("words"), query, weights=[0.1, 0.2, 0.3, 0.9], cover_density=True, normalization=Value(32)),
            headline=SearchHeadline("summary", query, start_sel="[", stop_sel="]", highlight_all=True)).order_by("-rank")
        self.assertEqual(list(ranked.values_list("rank", "dense", "headline")), [
            (0.66871977, 0.54545456, "The fat cat chased fat [rats] away from the cheese."),
            (0.24317084, 0.23076923, "Recipes for aged cheeses, which [rats] love.")])

    def test_arrays(self) -> None:
        self.assertEqual(found(tags__contains=["food", "craft"]), [CHEESE])
        self.assertEqual(found(tags__contained_by=["food"]), [PAIN, RATS])
        self.assertEqual(found(years__overlap=[2005, 2020]), [CHEESE, PAIN])
        self.assertEqual(found(tags__len=0), [RATS])
        self.assertEqual(found(tags__1__iexact="CRAFT", years__0_1=[1999]), [CHEESE])
        self.assertEqual(Book.objects.aggregate(a=ArrayAgg("language", distinct=True, ordering="language"),
                                                s=StringAgg("language", "/", ordering="title"), j=JSONBAgg("years", ordering="title")),
                         {"a": ["english", "french"], "s": "english/french/english", "j": [[1999, 2005], [2005], []]})

    def test_json(self) -> None:
        self.assertEqual(found(details__contains={"formats": ["print"]}), [CHEESE, RATS])
        self.assertEqual(found(details__contained_by={"formats": ["print", "audio"]}), [RATS])
        self.assertEqual(found(details__has_key="translator"), [PAIN])
        self.assertEqual(found(details__has_keys=["pages", "formats"]), [CHEESE])
        self.assertEqual(found(details__has_any_keys=["author", "translator"]), [CHEESE, PAIN])
        self.assertEqual(found(details__author__name="Ada", details__formats__1__startswith="au", details__pages__gt=99), [CHEESE])
        self.assertEqual(found(details__translator=None), [PAIN])

    def test_indexes_are_used(self) -> None:
        with connection.cursor() as cursor:
            cursor.execute("SET LOCAL enable_seqscan = off")
        books = Book.objects.annotate(vector=SearchVector("summary", config="english"))
        for index, lookups in [("book_words", {"words": "cat"}), ("book_summary", {"vector": "cat"}),
                               ("book_arrays", {"tags__contains": ["food"]}), ("book_details", {"details__has_key": "pages"})]:
            self.assertIn(index, books.filter(**lookups).explain())

    def test_extensions(self) -> None:
        with connection.cursor() as cursor:
            cursor.execute("CREATE EXTENSION pg_trgm; CREATE EXTENSION unaccent; CREATE EXTENSION hstore")
        self.assertEqual(found(title__trigram_similar="cheese baking"), [CHEESE])
        self.assertEqual(Book.objects.annotate(near=TrigramSimilarity("title", "rat cat")).order_by("-near")[0].title, RATS)
        self.assertEqual(found(title__unaccent__icontains="a orleans"), [PAIN])
        books = Book.objects.alias(pairs=Cast(Value("a=>1, b=>2"), HStoreField()))
        self.assertEqual(books.filter(pairs__has_key="a", pairs__b="2").count(), 3)


class SchemaTests(TransactionTestCase):
    def test_indexes_come_and_go(self) -> None:
        load()
        with connection.cursor() as cursor:
            cursor.execute("CREATE EXTENSION pg_trgm; CREATE EXTENSION btree_gin")
        for index in [GinIndex(fields=["title"], name="added", opclasses=["gin_trgm_ops"]),
                      GinIndex(fields=["details"], name="added", opclasses=["jsonb_path_ops"], gin_pending_list_limit=128),
                      GinIndex(fields=["language", "words"], name="added"),
                      GistIndex(fields=["words"], name="added")]:
            with connection.schema_editor(atomic=False) as editor:
                editor.add_index(Book, index, concurrently=True)
            with connection.cursor() as cursor:
                described = connection.introspection.get_constraints(cursor, Book._meta.db_table)["added"]
            self.assertEqual((described["type"], described["columns"]), (index.suffix, index.fields))
            self.assertEqual(found(title__contains="and", language="english", words="cat", details__contains={}), [RATS])
            with connection.schema_editor(atomic=False) as editor:
                editor.remove_index(Book, index, concurrently=True)
        with connection.cursor() as cursor:
            cursor.execute("DROP EXTENSION pg_trgm, btree_gin")
