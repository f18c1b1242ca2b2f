package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.tests.clients.Rows;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Lob;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OptimisticLockException;
import jakarta.persistence.Version;
import java.io.BufferedReader;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.cfg.Configuration;
import org.hibernate.exception.ConstraintViolationException;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuorateTest
class HibernateTest {
    private static final Instant PUBLISHED = Instant.parse("1843-09-01T10:15:30.123456Z");

    enum Genre {
        SCIENCE,
        FICTION
    }

    @Entity(name = "Author")
    static class Author {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        @Column(unique = true, nullable = false)
        String name;

        @Version int version;
        UUID token;
        String[] aliases;

        @OneToMany(mappedBy = "author", cascade = CascadeType.ALL)
        List<Book> books = new ArrayList<>();
    }

    @Entity(name = "Book")
    static class Book {
        @Id @GeneratedValue Long id;

        @ManyToOne(optional = false)
        Author author;

        @Enumerated(EnumType.STRING)
        Genre genre;

        @Column(precision = 8, scale = 2)
        BigDecimal price;

        Instant published;
        byte[] cover;
    }

    @Entity(name = "Manuscript")
    static class Manuscript {
        @Id long id;
        @Lob String summary;
        @Lob byte[] thumbnail;
        @Lob Blob scan;
        @Lob Clob body;
    }

    @Test
    void storesLargeObjects(QuorateCluster cluster) throws SQLException {
        AppDatabase database = AppDatabase.create(cluster, "hibernate_lob");
        String text = "Grüße ".repeat(3_000);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try (SessionFactory factory = open(database, 1, "create-only")) {
            Manuscript saved = new Manuscript();
            saved.summary = text;
            saved.thumbnail = bytes;
            saved.scan = Hibernate.getLobHelper().createBlob(bytes);
            saved.body = Hibernate.getLobHelper().createClob(text);
            factory.inTransaction(session -> session.persist(saved));
            factory.inTransaction(session -> session.find(Manuscript.class, 0L).summary += "!");
            factory.inTransaction(session ->
                    session.doWork(_ -> {
                        Manuscript found = session.find(Manuscript.class, 0L);
                        assertThat(found.summary).isEqualTo(text + "!");
                        assertThat(found.thumbnail).isEqualTo(bytes);
                        assertThat(found.scan.getBinaryStream()).hasBinaryContent(bytes);
                        assertThat(new BufferedReader(found.body.getCharacterStream()).lines())
                                .containsExactly(text);
                    }));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 18})
    void managesItsSchemaAndEntities(int version, QuorateCluster cluster) throws SQLException {
        AppDatabase database = AppDatabase.create(cluster, "hibernate" + version, version);
        Author ada = author("ada", 60);
        try (SessionFactory factory = open(database, 0, "create-only")) {
            factory.inTransaction(session -> session.persist(ada));
            assertThatThrownBy(() ->
                            factory.inTransaction(session -> session.persist(author("ada", 0))))
                    .isInstanceOf(ConstraintViolationException.class);
        }
        try (Connection connection = database.dataSource(0).getConnection()) {
            Rows.execute(
                    connection, "ALTER TABLE author ADD extra int", "ALTER TABLE book DROP genre");
        }
        assertThatThrownBy(() -> open(database, 1, "validate").close())
                .hasStackTraceContaining("genre");
        open(database, 1, "update").close();

        try (SessionFactory factory = open(database, 2, "validate")) {
            factory.inTransaction(session -> readAndChange(session, ada));
            assertThatThrownBy(() -> factory.inTransaction(session -> session.merge(ada)))
                    .isInstanceOf(OptimisticLockException.class);
            assertThat(database.query("SELECT count(*), sum(price) FROM book"))
                    .containsExactly("50|3450.00");

            factory.getSchemaManager().truncate();
            assertThat(database.query("SELECT count(*) FROM book")).containsExactly("0");
            factory.getSchemaManager().drop(false);
        }
        assertThat(database.query("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"))
                .isEmpty();
    }

    @Entity(name = "Review")
    static class Review {
        @Id long id;

        @JdbcTypeCode(SqlTypes.JSON)
        String doc;
    }

    /// For version 18, Hibernate writes these functions as SQL/JSON.
    @ParameterizedTest
    @ValueSource(ints = {15, 18})
    void queriesJson(int version, QuorateCluster cluster) throws SQLException {
        AppDatabase database = AppDatabase.create(cluster, "hibernate_json" + version, version);
        Map<String, String> answers =
                Map.of(
                        "select json_value(doc, '$.stars' returning Integer) from Review", "4",
                        "select json_value(doc, '$.tags[$i]' passing 1 as i) from Review", "b",
                        "select json_query(doc, '$.tags[*]' with wrapper) from Review",
                                "[\"a\", \"b\"]",
                        "select count(*) from Review where json_exists(doc, '$.tags[1]')", "1",
                        "select json_object('ids': json_array(id, 2)) from Review",
                                "{\"ids\": [0, 2]}",
                        "select json_arrayagg(id order by id) from Review", "[0]",
                        "select json_objectagg('k': id) from Review", "{\"k\": 0}",
                        "select t.tag from Review r join lateral json_table(r.doc, '$' columns (stars Integer, nested '$.tags[*]' columns (n for ordinality, tag String path '$'))) t where t.n = 2 and t.stars = 4",
                                "b");
        try (SessionFactory factory = open(database, 1, "create-only")) {
            Review review = new Review();
            review.doc = "{\"stars\": 4, \"tags\": [\"a\", \"b\"]}";
            factory.inStatelessTransaction(session -> session.upsert(review));
            factory.inTransaction(session ->
                    answers.forEach((query, answer) ->
                            assertThat(
                                            session.createSelectionQuery(query, Object.class)
                                                    .getSingleResult()
                                                    .toString())
                                    .as(query)
                                    .isEqualToIgnoringWhitespace(answer)));
        }
    }

    private static void readAndChange(Session session, Author saved) {
        Author author = session.find(Author.class, saved.id, LockModeType.PESSIMISTIC_WRITE);
        assertThat(author.token).isEqualTo(saved.token);
        assertThat(author.aliases).containsExactly("a,b", "\"c\"");
        // Hibernate chooses the SQL of these functions by the server's version.
        assertThat(
                        session.createSelectionQuery(
                                        "select array_reverse(array_sort(aliases)) from Author",
                                        String[].class)
                                .getSingleResult())
                .containsExactly("a,b", "\"c\"");
        author.name = "Ada";
        List<Book> page =
                session.createSelectionQuery(
                                "from Book b join fetch b.author order by b.price desc", Book.class)
                        .setFirstResult(5)
                        .setMaxResults(2)
                        .getResultList();
        assertThat(page).map(book -> book.price.intValue()).containsExactly(54, 53);
        assertThat(page.getFirst().published).isEqualTo(PUBLISHED);
        assertThat(page.getFirst().cover).containsExactly(0, 54);
        assertThat(session.createMutationQuery("delete from Book where price < 10").executeUpdate())
                .isEqualTo(10);
        session.createMutationQuery(
                        "update Book b set b.price = b.price * 2 where b.author.name = 'Ada'")
                .executeUpdate();
    }

    private static Author author(String name, int books) {
        Author author = new Author();
        author.name = name;
        author.token = new UUID(1, 2);
        author.aliases = new String[] {"a,b", "\"c\""};
        for (int i = 0; i < books; i++) {
            Book book = new Book();
            book.author = author;
            book.genre = Genre.values()[i % 2];
            book.price = BigDecimal.valueOf(i);
            book.published = PUBLISHED;
            book.cover = new byte[] {0, (byte) i};
            author.books.add(book);
        }
        return author;
    }

    private static SessionFactory open(AppDatabase database, int node, String schemaAction) {
        return new Configuration()
                .addAnnotatedClasses(Author.class, Book.class, Manuscript.class, Review.class)
                .setProperty("hibernate.query.hql.json_functions_enabled", true)
                .setJdbcUrl(database.url(node))
                .setCredentials(database.name(), AppDatabase.PASSWORD)
                .setProperty("hibernate.hbm2ddl.auto", schemaAction)
                .setProperty("hibernate.hbm2ddl.halt_on_error", true)
                .setProperty("hibernate.jdbc.batch_size", 25)
                .buildSessionFactory();
    }
}
