CREATE OR REPLACE VIEW spending AS
SELECT name, sum(total) AS total FROM customer JOIN purchase ON purchase.customer = customer.id GROUP BY name;
