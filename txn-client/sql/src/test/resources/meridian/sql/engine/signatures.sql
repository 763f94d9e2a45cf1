WITH names AS (SELECT oid, typname::text AS name FROM pg_type),
lines AS (
  SELECT concat_ws(E'\t', 'type', typname, oid, typarray, typcategory, typispreferred, format_type(oid, NULL)) AS line
  FROM pg_type t
  WHERE typnamespace = 'pg_catalog'::regnamespace AND typtype <> 'c' AND NOT EXISTS (SELECT FROM pg_type WHERE typarray = t.oid)
  UNION ALL
  SELECT concat_ws(E'\t', 'cast', target.name, source.name, castcontext)
  FROM pg_cast JOIN names source ON source.oid = castsource JOIN names target ON target.oid = casttarget
  WHERE castsource <> casttarget
  UNION ALL
  SELECT concat_ws(E'\t', 'operator', oprname, concat_ws(',', l.name, r.name))
  FROM pg_operator LEFT JOIN names l ON l.oid = oprleft JOIN names r ON r.oid = oprright
  UNION ALL
  SELECT rtrim(concat_ws(E'\t', 'function', proname,
    coalesce((SELECT string_agg(name, ',' ORDER BY n) FROM unnest(proargtypes) WITH ORDINALITY AS a(oid, n) JOIN names USING (oid)), ''),
    CASE WHEN provariadic <> 0 THEN 'variadic' ELSE '' END,
    CASE WHEN pronargdefaults > 0 THEN pronargdefaults::text ELSE '' END,
    array_to_string(proargnames[1:pronargs], ',')), E'\t')
  FROM pg_proc WHERE pronamespace = 'pg_catalog'::regnamespace)
SELECT line FROM lines ORDER BY line COLLATE "C"
