SELECT count(DISTINCT v), count(DISTINCT h), count(DISTINCT s) FROM indexed JOIN hashed USING (v) JOIN checked USING (v);
