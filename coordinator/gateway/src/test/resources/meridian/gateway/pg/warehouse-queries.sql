-- The 22 business questions of TPC-H, for WarehouseData.
-- Each begins with the most rows that it may read, and the most megabytes that it may allocate.

-- 1: 66100 rows, 205 MB
select l_returnflag, l_linestatus, sum(l_quantity), sum(l_price), sum(l_price * (1 - l_discount)),
  sum(l_price * (1 - l_discount) * (1 + l_tax)), avg(l_quantity), avg(l_price), avg(l_discount), count(*)
from lineitem where l_shipped <= date '1998-12-01' - interval '90' day
group by 1, 2 order by 1, 2;

-- 2: 2400 rows, 50 MB
select s_balance, s_name, n_name, p_id, p_maker, s_phone
from part, supplier, partsupp, nation, region
where p_id = ps_part and s_id = ps_supplier and p_size = 15 and p_type like '%BRASS'
  and s_nation = n_id and n_region = r_id and r_name = 'region 3'
  and ps_cost = (select min(ps_cost) from partsupp, supplier, nation, region
    where p_id = ps_part and s_id = ps_supplier and s_nation = n_id and n_region = r_id and r_name = 'region 3')
order by s_balance desc, n_name, s_name, p_id limit 100;

-- 3: 24600 rows, 55 MB
select l_order, sum(l_price * (1 - l_discount)) revenue, o_date, o_shippriority
from customer, orders, lineitem
where c_segment = 'segment 1' and c_id = o_customer and l_order = o_id
  and o_date < date '1995-03-15' and l_shipped > date '1995-03-15'
group by l_order, o_date, o_shippriority order by revenue desc, o_date limit 10;

-- 4: 19000 rows, 30 MB
select o_priority, count(*) from orders
where o_date >= date '1993-07-01' and o_date < date '1993-07-01' + interval '3' month
  and exists (select * from lineitem where l_order = o_id and l_promised < l_received)
group by 1 order by 1;

-- 5: 20200 rows, 45 MB
select n_name, sum(l_price * (1 - l_discount)) revenue
from customer, orders, lineitem, supplier, nation, region
where c_id = o_customer and l_order = o_id and l_supplier = s_id and c_nation = s_nation
  and s_nation = n_id and n_region = r_id and r_name = 'region 2'
  and o_date >= date '1994-01-01' and o_date < date '1994-01-01' + interval '1' year
group by n_name order by revenue desc;

-- 6: 66100 rows, 55 MB
select sum(l_price * l_discount) from lineitem
where l_shipped >= date '1994-01-01' and l_shipped < date '1994-01-01' + interval '1' year
  and l_discount between 0.06 - 0.01 and 0.06 + 0.01 and l_quantity < 24;

-- 7: 8400 rows, 80 MB
select seller, buyer, shipped, sum(volume)
from (select n1.n_name seller, n2.n_name buyer, extract(year from l_shipped) shipped, l_price * (1 - l_discount) volume
  from supplier, lineitem, orders, customer, nation n1, nation n2
  where s_id = l_supplier and o_id = l_order and c_id = o_customer and s_nation = n1.n_id and c_nation = n2.n_id
    and ((n1.n_name = 'nation 6' and n2.n_name = 'nation 7') or (n1.n_name = 'nation 7' and n2.n_name = 'nation 6'))
    and l_shipped between date '1995-01-01' and date '1996-12-31') shipping
group by 1, 2, 3 order by 1, 2, 3;

-- 8: 3600 rows, 210 MB
select ordered, sum(case when nation = 'nation 6' then volume else 0 end) / sum(volume)
from (select extract(year from o_date) ordered, l_price * (1 - l_discount) volume, n2.n_name nation
  from part, supplier, lineitem, orders, customer, nation n1, nation n2, region
  where p_id = l_part and s_id = l_supplier and l_order = o_id and o_customer = c_id and c_nation = n1.n_id
    and n1.n_region = r_id and r_name = 'region 1' and s_nation = n2.n_id
    and o_date between date '1995-01-01' and date '1996-12-31' and p_type = 'ECONOMY ANODIZED STEEL') sales
group by 1 order by 1;

-- 9: 11200 rows, 180 MB
select nation, ordered, sum(amount)
from (select n_name nation, extract(year from o_date) ordered, l_price * (1 - l_discount) - ps_cost * l_quantity amount
  from part, supplier, lineitem, partsupp, orders, nation
  where s_id = l_supplier and ps_supplier = l_supplier and ps_part = l_part and p_id = l_part
    and o_id = l_order and s_nation = n_id and p_name like '%color17 %') profit
group by 1, 2 order by 1, 2 desc;

-- 10: 20600 rows, 35 MB
select c_id, c_name, sum(l_price * (1 - l_discount)) revenue, c_balance, n_name, c_phone, c_comment
from customer, orders, lineitem, nation
where c_id = o_customer and l_order = o_id and l_returnflag = 'R' and c_nation = n_id
  and o_date >= date '1993-10-01' and o_date < date '1993-10-01' + interval '3' month
group by c_id, c_name, c_balance, c_phone, n_name, c_comment order by revenue desc limit 20;

-- 11: 900 rows, 15 MB
select ps_part, sum(ps_cost * ps_stock) worth from partsupp, supplier, nation
where ps_supplier = s_id and s_nation = n_id and n_name = 'nation 7'
group by ps_part
having sum(ps_cost * ps_stock) > (select sum(ps_cost * ps_stock) * 0.01 from partsupp, supplier, nation
  where ps_supplier = s_id and s_nation = n_id and n_name = 'nation 7')
order by worth desc;

-- 12: 66400 rows, 90 MB
select l_mode, sum(case when o_priority = 'priority 0' or o_priority = 'priority 1' then 1 else 0 end),
  sum(case when o_priority <> 'priority 0' and o_priority <> 'priority 1' then 1 else 0 end)
from orders, lineitem
where o_id = l_order and l_mode in ('MAIL', 'SHIP') and l_promised < l_received and l_shipped < l_promised
  and l_received >= date '1994-01-01' and l_received < date '1994-01-01' + interval '1' year
group by 1 order by 1;

-- 13: 19600 rows, 40 MB
select placed, count(*) customers
from (select c_id, count(o_id) placed
  from customer left join orders on c_id = o_customer and o_comment not like '%word11 %word12 %'
  group by c_id) counts
group by placed order by customers desc, placed desc;

-- 14: 68300 rows, 40 MB
select 100.00 * sum(case when p_type like 'PROMO%' then l_price * (1 - l_discount) else 0 end)
  / sum(l_price * (1 - l_discount))
from lineitem, part
where l_part = p_id and l_shipped >= date '1995-09-01' and l_shipped < date '1995-09-01' + interval '1' month;

-- 15: 66200 rows, 80 MB
with revenue(seller, total) as (select l_supplier, sum(l_price * (1 - l_discount)) from lineitem
  where l_shipped >= date '1996-01-01' and l_shipped < date '1996-01-01' + interval '3' month
  group by l_supplier)
select s_id, s_name, s_phone, total from supplier, revenue
where s_id = seller and total = (select max(total) from revenue) order by s_id;

-- 16: 3800 rows, 15 MB
select p_brand, p_type, p_size, count(distinct ps_supplier) sellers from partsupp, part
where p_id = ps_part and p_brand <> 'brand 20' and p_type not like 'MEDIUM POLISHED%'
  and p_size in (49, 14, 23, 45, 19, 3, 36, 9)
  and ps_supplier not in (select s_id from supplier where s_comment like '%word11 %word12 %')
group by 1, 2, 3 order by sellers desc, 1, 2, 3;

-- 17: 2400 rows, 25 MB
select sum(l_price) / 7.0 from lineitem, part
where p_id = l_part and p_brand = 'brand 8' and p_container = 'MED BOX'
  and l_quantity < (select 0.2 * avg(l_quantity) from lineitem where l_part = p_id);

-- 18: 66100 rows, 155 MB
select c_name, c_id, o_id, o_date, o_total, sum(l_quantity) from customer, orders, lineitem
where o_id in (select l_order from lineitem group by l_order having sum(l_quantity) > 280)
  and c_id = o_customer and o_id = l_order
group by c_name, c_id, o_id, o_date, o_total order by o_total desc, o_date limit 100;

-- 19: 2500 rows, 15 MB
select sum(l_price * (1 - l_discount)) from lineitem, part
where (p_id = l_part and p_brand = 'brand 2' and p_container in ('SM CASE', 'SM BOX', 'SM PACK', 'SM PKG')
    and l_quantity >= 1 and l_quantity <= 1 + 10 and p_size between 1 and 5
    and l_mode in ('AIR', 'REG AIR') and l_instruction = 'instruction 0')
  or (p_id = l_part and p_brand = 'brand 8' and p_container in ('MED BAG', 'MED BOX', 'MED PKG', 'MED PACK')
    and l_quantity >= 10 and l_quantity <= 10 + 10 and p_size between 1 and 10
    and l_mode in ('AIR', 'REG AIR') and l_instruction = 'instruction 0')
  or (p_id = l_part and p_brand = 'brand 14' and p_container in ('LG CASE', 'LG BOX', 'LG PACK', 'LG PKG')
    and l_quantity >= 20 and l_quantity <= 20 + 10 and p_size between 1 and 15
    and l_mode in ('AIR', 'REG AIR') and l_instruction = 'instruction 0');

-- 20: 3600 rows, 30 MB
select s_name, s_phone from supplier, nation
where s_id in (select ps_supplier from partsupp
    where ps_part in (select p_id from part where p_name like 'color30 %')
      and ps_stock > (select 0.5 * sum(l_quantity) from lineitem
        where l_part = ps_part and l_supplier = ps_supplier
          and l_shipped >= date '1994-01-01' and l_shipped < date '1994-01-01' + interval '1' year))
  and s_nation = n_id and n_name = 'nation 3'
order by s_name;

-- 21: 17600 rows, 130 MB
select s_name, count(*) waits from supplier, lineitem l1, orders, nation
where s_id = l1.l_supplier and o_id = l1.l_order and o_status = 'F' and l1.l_received > l1.l_promised
  and exists (select * from lineitem l2 where l2.l_order = l1.l_order and l2.l_supplier <> l1.l_supplier)
  and not exists (select * from lineitem l3
    where l3.l_order = l1.l_order and l3.l_supplier <> l1.l_supplier and l3.l_received > l3.l_promised)
  and s_nation = n_id and n_name = 'nation 20'
group by s_name order by waits desc, s_name limit 100;

-- 22: 6900 rows, 30 MB
select country, count(*), sum(c_balance)
from (select substring(c_phone from 1 for 2) country, c_balance from customer
  where substring(c_phone from 1 for 2) in ('13', '31', '23', '29', '30', '18', '17')
    and c_balance > (select avg(c_balance) from customer
      where c_balance > 0.00 and substring(c_phone from 1 for 2) in ('13', '31', '23', '29', '30', '18', '17'))
    and not exists (select * from orders where o_customer = c_id)) idle
group by country order by country;
