\d
\d customer
\d+ customer
\d orders
\d sales.orders
\d named
\d+ named
\d totals
\d one_note
\d orders_pkey
\d sales.ticket
\dt *.orders
\di
\dv
\dm
\ds
\dn+
\df
\dT
\dD
\dp
\dy
\sf label
\sv named
