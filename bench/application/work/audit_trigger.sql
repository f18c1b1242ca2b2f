-- An UPDATE of 5,000 rows, whose trigger logs each change.

-- setup
CREATE TABLE article (id bigint PRIMARY KEY, name text NOT NULL, description text NOT NULL, price numeric(12, 2) NOT NULL);
CREATE TABLE audit (
  id bigserial PRIMARY KEY, article_id bigint NOT NULL, action text NOT NULL, change jsonb NOT NULL,
  changed_at timestamptz NOT NULL DEFAULT now());
CREATE FUNCTION log_change() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO audit (article_id, action, change)
  VALUES (NEW.id, TG_OP, jsonb_build_object('name', NEW.name, 'old', OLD.price, 'new', NEW.price));
  RETURN NEW;
END $$;
CREATE TRIGGER log_change AFTER UPDATE ON article FOR EACH ROW EXECUTE FUNCTION log_change();

-- rows article ~10000
${row} ${text 20 60} ${text 250 600} ${money}

-- run 1 1
UPDATE article SET price = price + ${money} WHERE id BETWEEN ${int 1 ~5000 | as first} AND ${first | plus ~4999};

-- check
SELECT * FROM article;
SELECT article_id, action, change FROM audit;
