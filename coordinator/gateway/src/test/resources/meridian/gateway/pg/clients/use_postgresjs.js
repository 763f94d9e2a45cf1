const { url, run, rolledBack } = require("./steps");
const sql = require("postgres").default(url, { onnotice() {} });

run({
  migrate: () => sql.begin(s => [
    s`create table author(id serial primary key, name text unique, meta jsonb, made timestamptz, active boolean)`,
    s`create table book(title text, owner int references author, tags text[])`,
  ]),
  async change() {
    const rows = ["a", "c"].map(name => ({ name, meta: { k: [1] }, made: new Date(0), active: true }));
    const [first] = await sql`insert into author ${sql(rows)} returning *`;
    await sql`insert into book values (${"x"}, ${first.id}, ${["old", "rare"]})`;
    await sql`update author set ${sql({ name: "b" })} where id = ${first.id}`;
    await sql`delete from author where name in ${sql(["c", "z"])}`;
    return sql`select * from author where id = any(${[first.id]}) and name like ${"b%"}`;
  },
  join: () => sql`select name, array_agg(title), count(*) from author join book on owner = id group by name`,
  savepoint: () => sql.begin(async s => {
    await rolledBack(s.savepoint, inner => inner`delete from book`);
    return s`select * from book`;
  }),
  async migrateAgain() {
    await sql`select * from book`;
    await sql`alter table book add pages int default 3`;
    return sql`select * from book`;
  },
  listen: () => new Promise((resolve, reject) =>
    sql.listen("news", resolve).then(() => sql.notify("news", "printed")).catch(reject)),
});
