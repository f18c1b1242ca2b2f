package io.quorate.tests.sqllogic;

import java.util.List;

/// A dozen tables of a forum with a shop. Every foreign key has an index.
final class OrmSchema {
    /// A column of `child` that refers to the `id` of `parent`.
    record Reference(String child, String column, String parent) {}

    static final List<Reference> REFERENCES =
            List.of(
                    new Reference("usr", "org", "org"),
                    new Reference("profile", "usr", "usr"),
                    new Reference("post", "usr", "usr"),
                    new Reference("post", "editor", "usr"),
                    new Reference("old_post", "usr", "usr"),
                    new Reference("cmt", "post", "post"),
                    new Reference("cmt", "usr", "usr"),
                    new Reference("vote", "cmt", "cmt"),
                    new Reference("post_tag", "post", "post"),
                    new Reference("post_tag", "tag", "tag"),
                    new Reference("purchase", "usr", "usr"),
                    new Reference("line", "o", "purchase"),
                    new Reference("line", "product", "product"),
                    new Reference("product", "org", "org"));

    private OrmSchema() {}

    /// @param users a multiple of 10; other tables have up to five rows for each
    static String script(int users) {
        return """
        CREATE TABLE org (id int PRIMARY KEY, name text NOT NULL UNIQUE);
        CREATE TABLE usr (id int PRIMARY KEY, email varchar(60) NOT NULL UNIQUE, name text, uid uuid NOT NULL UNIQUE, org int);
        CREATE TABLE profile (id int PRIMARY KEY, usr int NOT NULL UNIQUE, name text);
        CREATE TABLE post (id bigint PRIMARY KEY, usr int NOT NULL, editor int, name varchar(40), score int);
        CREATE TABLE old_post (id bigint PRIMARY KEY, usr int NOT NULL, name varchar(40));
        CREATE TABLE cmt (id int PRIMARY KEY, post bigint NOT NULL, usr int NOT NULL, name text);
        CREATE TABLE vote (id int PRIMARY KEY, cmt int NOT NULL, name text);
        CREATE TABLE tag (id int PRIMARY KEY, name text NOT NULL UNIQUE);
        CREATE TABLE post_tag (id int PRIMARY KEY, post bigint NOT NULL, tag int NOT NULL, name text, UNIQUE (post, tag));
        CREATE TABLE product (id int PRIMARY KEY, org int NOT NULL, name text);
        CREATE TABLE purchase (id int PRIMARY KEY, usr int NOT NULL, name text);
        CREATE TABLE line (o int, n int, id int NOT NULL UNIQUE, product int NOT NULL, name text, PRIMARY KEY (o, n));
        INSERT INTO org SELECT g, 'n' || g FROM generate_series(1, # / 5) g;
        INSERT INTO usr SELECT g, 'u' || g || '@x.org', 'n' || g, md5(g::text)::uuid, nullif(g % (# / 5), 0) FROM generate_series(1, #) g;
        INSERT INTO profile SELECT g, 2 * g, 'n' || g FROM generate_series(1, # / 2) g;
        INSERT INTO post SELECT g, g % # + 1, CASE WHEN g % 3 > 0 THEN g * 7 % # + 1 END, 'n' || g, g * 31 % 1000 FROM generate_series(1, 5 * #) g;
        INSERT INTO old_post SELECT -g, g % # + 1, 'n' || g FROM generate_series(1, 2 * #) g;
        INSERT INTO cmt SELECT g, g % (4 * #) + 1, g % # + 1, 'n' || g FROM generate_series(1, 5 * #) g;
        INSERT INTO vote SELECT g, g * 3 % (2 * #) + 1, 'n' || g FROM generate_series(1, 3 * #) g;
        INSERT INTO tag SELECT g, 'n' || g FROM generate_series(1, # / 2) g;
        INSERT INTO post_tag SELECT g, g / 2 + 1, g * 11 % (# / 2) + 1, 'n' || g FROM generate_series(1, 3 * #) g;
        INSERT INTO product SELECT g, g % (# / 5) + 1, 'n' || g FROM generate_series(1, #) g;
        INSERT INTO purchase SELECT g, g * 3 % # + 1, 'n' || g FROM generate_series(1, #) g;
        INSERT INTO line SELECT g / 3 + 1, g % 3, g + 1, g * 13 % # + 1, 'n' || g FROM generate_series(0, 3 * # - 1) g;
        CREATE TABLE log (id int, at date, v int, PRIMARY KEY (id, at)) PARTITION BY RANGE (at);
        DO $$ BEGIN FOR g IN 0..19 LOOP EXECUTE format('CREATE TABLE log_%s PARTITION OF log FOR VALUES FROM (%L) TO (%L)', g, date '2024-01-01' + g, date '2024-01-02' + g); END LOOP; END $$;
        INSERT INTO log SELECT g, date '2024-01-01' + g % 20, g FROM generate_series(1, 3 * #) g;
        CREATE INDEX ON usr (org);
        CREATE INDEX ON post (usr, score DESC);
        CREATE INDEX ON post (editor);
        CREATE INDEX ON old_post (usr);
        CREATE INDEX ON cmt (post);
        CREATE INDEX ON cmt (usr);
        CREATE INDEX ON vote (cmt);
        CREATE INDEX ON post_tag (tag);
        CREATE INDEX ON product (org);
        CREATE INDEX ON purchase (usr);
        CREATE INDEX ON line (product);
        CREATE VIEW every_post AS SELECT id, usr, name FROM post UNION ALL SELECT id, usr, name FROM old_post;
        ANALYZE\
        """
                .replace("#", "" + users);
    }
}
