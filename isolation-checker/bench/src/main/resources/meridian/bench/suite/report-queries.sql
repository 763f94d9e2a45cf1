-- 1. Prices, discounts and taxes of all that has been shipped.
SELECT returned, status, sum(quantity), sum(price), sum(price * (1 - discount)),
  sum(price * (1 - discount) * (1 + tax)), avg(quantity), avg(price), avg(discount), count(*)
FROM item WHERE shipped <= date '1998-12-01' - interval '90 days'
GROUP BY 1, 2 ORDER BY 1, 2;

-- 2. The cheapest supplier in a region for each part of one material and size.
SELECT s.balance, s.name, n.name, p.id, p.maker, s.address, s.phone, s.note
FROM part p JOIN offer f ON f.part = p.id JOIN supplier s ON s.id = f.supplier
  JOIN nation n ON n.id = s.nation JOIN region r ON r.id = n.region
WHERE p.size = 15 AND p.kind LIKE '%BRASS' AND r.name = 'EUROPE' AND f.cost = (
  SELECT min(f2.cost)
  FROM offer f2 JOIN supplier s2 ON s2.id = f2.supplier JOIN nation n2 ON n2.id = s2.nation
    JOIN region r2 ON r2.id = n2.region
  WHERE f2.part = p.id AND r2.name = 'EUROPE')
ORDER BY 1 DESC, 3, 2, 4 LIMIT 100;

-- 3. The most valuable orders of a segment that were not yet shipped on one day.
SELECT i.order_id, sum(i.price * (1 - i.discount)), o.placed, o.ship_priority
FROM customer c JOIN orders o ON o.customer = c.id JOIN item i ON i.order_id = o.id
WHERE c.segment = 'BUILDING' AND o.placed < date '1995-03-15' AND i.shipped > date '1995-03-15'
GROUP BY 1, 3, 4 ORDER BY 2 DESC, 3, 1 LIMIT 10;

-- 4. A quarter's orders that have a late item, by priority.
SELECT priority, count(*) FROM orders o
WHERE placed >= date '1993-07-01' AND placed < date '1993-07-01' + interval '3 months'
  AND EXISTS (SELECT * FROM item i WHERE i.order_id = o.id AND i.promised < i.received)
GROUP BY 1 ORDER BY 1;

-- 5. A year's revenue between customers and suppliers of the same nation.
SELECT n.name, sum(i.price * (1 - i.discount))
FROM customer c JOIN orders o ON o.customer = c.id JOIN item i ON i.order_id = o.id
  JOIN supplier s ON s.id = i.supplier AND s.nation = c.nation
  JOIN nation n ON n.id = s.nation JOIN region r ON r.id = n.region
WHERE r.name = 'ASIA'
  AND o.placed >= date '1994-01-01' AND o.placed < date '1994-01-01' + interval '1 year'
GROUP BY 1 ORDER BY 2 DESC, 1;

-- 6. What certain discounts have cost in a year.
SELECT sum(price * discount) FROM item
WHERE shipped >= date '1994-01-01' AND shipped < date '1994-01-01' + interval '1 year'
  AND discount BETWEEN 0.05 AND 0.07 AND quantity < 24;

-- 7. The trade between two nations, by direction and year.
SELECT seller.name, buyer.name, extract(year FROM i.shipped), sum(i.price * (1 - i.discount))
FROM supplier s JOIN item i ON i.supplier = s.id JOIN orders o ON o.id = i.order_id
  JOIN customer c ON c.id = o.customer
  JOIN nation seller ON seller.id = s.nation JOIN nation buyer ON buyer.id = c.nation
WHERE (seller.name = 'FRANCE' AND buyer.name = 'GERMANY'
    OR seller.name = 'GERMANY' AND buyer.name = 'FRANCE')
  AND i.shipped BETWEEN date '1995-01-01' AND date '1996-12-31'
GROUP BY 1, 2, 3 ORDER BY 1, 2, 3;

-- 8. One nation's share of a region's market for a kind of part, by year.
SELECT extract(year FROM o.placed),
  sum(CASE WHEN seller.name = 'BRAZIL' THEN i.price * (1 - i.discount) ELSE 0 END)
    / sum(i.price * (1 - i.discount))
FROM part p JOIN item i ON i.part = p.id JOIN supplier s ON s.id = i.supplier
  JOIN orders o ON o.id = i.order_id JOIN customer c ON c.id = o.customer
  JOIN nation buyer ON buyer.id = c.nation JOIN region r ON r.id = buyer.region
  JOIN nation seller ON seller.id = s.nation
WHERE r.name = 'AMERICA' AND p.kind = 'ECONOMY ANODIZED STEEL'
  AND o.placed BETWEEN date '1995-01-01' AND date '1996-12-31'
GROUP BY 1 ORDER BY 1;

-- 9. The profit on parts of one color, by the supplier's nation and year.
SELECT n.name, extract(year FROM o.placed), sum(i.price * (1 - i.discount) - f.cost * i.quantity)
FROM part p JOIN item i ON i.part = p.id JOIN supplier s ON s.id = i.supplier
  JOIN offer f ON f.part = i.part AND f.supplier = i.supplier
  JOIN orders o ON o.id = i.order_id JOIN nation n ON n.id = s.nation
WHERE p.name LIKE '%green%'
GROUP BY 1, 2 ORDER BY 1, 2 DESC;

-- 10. The customers whose returns have cost the most in a quarter.
SELECT c.id, c.name, sum(i.price * (1 - i.discount)), c.balance, n.name, c.address, c.phone, c.note
FROM customer c JOIN orders o ON o.customer = c.id JOIN item i ON i.order_id = o.id
  JOIN nation n ON n.id = c.nation
WHERE i.returned = 'R'
  AND o.placed >= date '1993-10-01' AND o.placed < date '1993-10-01' + interval '3 months'
GROUP BY 1, 2, 4, 5, 6, 7, 8 ORDER BY 3 DESC, 1 LIMIT 20;

-- 11. The parts with a notable share of a nation's stock. That share falls with the scale.
SELECT f.part, sum(f.cost * f.stock)
FROM offer f JOIN supplier s ON s.id = f.supplier JOIN nation n ON n.id = s.nation
WHERE n.name = 'GERMANY'
GROUP BY 1
HAVING sum(f.cost * f.stock) > (
  SELECT sum(f2.cost * f2.stock) * 0.0001 / :scale
  FROM offer f2 JOIN supplier s2 ON s2.id = f2.supplier JOIN nation n2 ON n2.id = s2.nation
  WHERE n2.name = 'GERMANY')
ORDER BY 2 DESC, 1;

-- 12. Items that left in time and arrived late, by mode and urgency.
SELECT i.mode, sum(CASE WHEN o.priority IN ('1-URGENT', '2-HIGH') THEN 1 ELSE 0 END),
  sum(CASE WHEN o.priority NOT IN ('1-URGENT', '2-HIGH') THEN 1 ELSE 0 END)
FROM orders o JOIN item i ON i.order_id = o.id
WHERE i.mode IN ('MAIL', 'SHIP') AND i.shipped < i.promised AND i.promised < i.received
  AND i.received >= date '1994-01-01' AND i.received < date '1994-01-01' + interval '1 year'
GROUP BY 1 ORDER BY 1;

-- 13. How many customers have each number of ordinary orders.
SELECT placed, count(*) FROM (
  SELECT c.id, count(o.id) AS placed
  FROM customer c LEFT JOIN orders o ON o.customer = c.id AND o.note NOT LIKE '%special%requests%'
  GROUP BY 1) AS counted
GROUP BY 1 ORDER BY 2 DESC, 1 DESC;

-- 14. The percentage of a month's revenue that promoted parts have earned.
SELECT 100.00 * sum(CASE WHEN p.kind LIKE 'PROMO%' THEN i.price * (1 - i.discount) ELSE 0 END)
  / sum(i.price * (1 - i.discount))
FROM item i JOIN part p ON p.id = i.part
WHERE i.shipped >= date '1995-09-01' AND i.shipped < date '1995-09-01' + interval '1 month';

-- 15. The supplier with the highest revenue in a quarter.
WITH earned AS (
  SELECT supplier, sum(price * (1 - discount)) AS revenue FROM item
  WHERE shipped >= date '1996-01-01' AND shipped < date '1996-01-01' + interval '3 months'
  GROUP BY 1)
SELECT s.id, s.name, s.address, s.phone, e.revenue
FROM supplier s JOIN earned e ON e.supplier = s.id
WHERE e.revenue = (SELECT max(revenue) FROM earned)
ORDER BY 1;

-- 16. How many suppliers without complaints offer each sort of part.
SELECT p.brand, p.kind, p.size, count(DISTINCT f.supplier)
FROM offer f JOIN part p ON p.id = f.part
WHERE p.brand <> 'Brand#45' AND p.kind NOT LIKE 'MEDIUM POLISHED%'
  AND p.size IN (3, 9, 14, 19, 23, 36, 45, 49)
  AND f.supplier NOT IN (SELECT id FROM supplier WHERE note LIKE '%Customer%Complaints%')
GROUP BY 1, 2, 3 ORDER BY 4 DESC, 1, 2, 3;

-- 17. The yearly revenue from unusually small quantities of certain parts.
SELECT sum(i.price) / 7.0 FROM item i JOIN part p ON p.id = i.part
WHERE p.brand = 'Brand#23' AND p.container = 'MED BOX'
  AND i.quantity < (SELECT 0.2 * avg(i2.quantity) FROM item i2 WHERE i2.part = p.id);

-- 18. The orders with very large quantities, and their customers.
SELECT c.name, c.id, o.id, o.placed, o.total, sum(i.quantity)
FROM customer c JOIN orders o ON o.customer = c.id JOIN item i ON i.order_id = o.id
WHERE o.id IN (SELECT order_id FROM item GROUP BY 1 HAVING sum(quantity) > 300)
GROUP BY 1, 2, 3, 4, 5 ORDER BY 5 DESC, 4, 3 LIMIT 100;

-- 19. The revenue from three sorts of deliveries by air. Each alternative repeats the join.
SELECT sum(i.price * (1 - i.discount)) FROM item i, part p
WHERE p.id = i.part AND p.brand = 'Brand#12' AND p.size BETWEEN 1 AND 5
    AND p.container IN ('SM BOX', 'SM CASE', 'SM PACK', 'SM PKG') AND i.quantity BETWEEN 1 AND 11
    AND i.mode IN ('AIR', 'AIR REG') AND i.instruction = 'DELIVER IN PERSON'
  OR p.id = i.part AND p.brand = 'Brand#23' AND p.size BETWEEN 1 AND 10
    AND p.container IN ('MED BAG', 'MED BOX', 'MED PACK', 'MED PKG') AND i.quantity BETWEEN 10 AND 20
    AND i.mode IN ('AIR', 'AIR REG') AND i.instruction = 'DELIVER IN PERSON'
  OR p.id = i.part AND p.brand = 'Brand#34' AND p.size BETWEEN 1 AND 15
    AND p.container IN ('LG BOX', 'LG CASE', 'LG PACK', 'LG PKG') AND i.quantity BETWEEN 20 AND 30
    AND i.mode IN ('AIR', 'AIR REG') AND i.instruction = 'DELIVER IN PERSON';

-- 20. A nation's suppliers who stock more than half of a year's sales of certain parts.
SELECT s.name, s.address FROM supplier s JOIN nation n ON n.id = s.nation
WHERE n.name = 'CANADA' AND s.id IN (
  SELECT f.supplier FROM offer f
  WHERE f.part IN (SELECT id FROM part WHERE name LIKE 'forest%') AND f.stock > (
    SELECT 0.5 * sum(i.quantity) FROM item i
    WHERE i.part = f.part AND i.supplier = f.supplier
      AND i.shipped >= date '1994-01-01' AND i.shipped < date '1994-01-01' + interval '1 year'))
ORDER BY 1;

-- 21. A nation's suppliers who alone have delayed an order of several suppliers.
SELECT s.name, count(*)
FROM supplier s JOIN item i ON i.supplier = s.id JOIN orders o ON o.id = i.order_id
  JOIN nation n ON n.id = s.nation
WHERE n.name = 'SAUDI ARABIA' AND o.status = 'F' AND i.received > i.promised
  AND EXISTS (
    SELECT * FROM item other WHERE other.order_id = i.order_id AND other.supplier <> i.supplier)
  AND NOT EXISTS (
    SELECT * FROM item late
    WHERE late.order_id = i.order_id AND late.supplier <> i.supplier AND late.received > late.promised)
GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 100;

-- 22. Wealthy customers without orders, by the country code of their phones.
SELECT substr(c.phone, 1, 2), count(*), sum(c.balance) FROM customer c
WHERE substr(c.phone, 1, 2) IN ('13', '17', '18', '23', '29', '30', '31')
  AND c.balance > (
    SELECT avg(balance) FROM customer
    WHERE balance > 0 AND substr(phone, 1, 2) IN ('13', '17', '18', '23', '29', '30', '31'))
  AND NOT EXISTS (SELECT * FROM orders o WHERE o.customer = c.id)
GROUP BY 1 ORDER BY 1;
