WITH functions AS (
  SELECT p.oid, proname, proargtypes, prokind, typname AS result,
    concat_ws(' ', CASE WHEN proretset THEN 'setof' END, typname, upper(provolatile::text),
      CASE WHEN proisstrict THEN 'strict' END, CASE WHEN provariadic <> 0 THEN 'variadic' END,
      nullif(pronargdefaults, 0) || ' defaults') AS properties,
    CASE WHEN prorettype = 'record'::regtype THEN proargnames[1:pronargs] ELSE proargnames END AS names
  FROM pg_proc p JOIN pg_type t ON t.oid = prorettype),
names AS (SELECT oid, typname::text AS name FROM pg_type)
SELECT format('FUNCTION %s(%s)', proname,
    (SELECT string_agg(name, ',' ORDER BY n) FROM unnest(proargtypes) WITH ORDINALITY AS a(oid, n) JOIN names USING (oid))),
  CASE prokind WHEN 'a' THEN 'aggregate ' || result WHEN 'w' THEN 'window ' || result
    ELSE concat_ws(' ', properties, nullif(array_to_string(names, ','), '')) END
FROM functions
UNION ALL
SELECT format('OPERATOR %s(%s)', oprname, concat_ws(',', l.name, r.name)), replace(properties, ' variadic', '')
FROM pg_operator JOIN functions f ON f.oid = oprcode LEFT JOIN names l ON l.oid = oprleft JOIN names r ON r.oid = oprright
UNION ALL
SELECT format('%s_CAST %s(%s)', CASE castcontext WHEN 'i' THEN 'IMPLICIT' WHEN 'a' THEN 'ASSIGNMENT' ELSE 'EXPLICIT' END, target.name, source.name),
  target.name || ' ' || coalesce(split_part(properties, ' ', 2), 'I') || ' strict'
FROM pg_cast JOIN names source ON source.oid = castsource JOIN names target ON target.oid = casttarget LEFT JOIN functions f ON f.oid = castfunc
