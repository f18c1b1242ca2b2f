\ir ../0.6.0/reads.sql
\connect library
SELECT id, views, length(body), md5(body), md5(draft), md5(scan) FROM article ORDER BY id;
SELECT relname, reloptions FROM pg_class WHERE relname IN ('article', 'article_views') ORDER BY 1;
SELECT at, replace(title, E'\t', '<tab>'), day, length(press.tabbed('')) FROM press.edition;
