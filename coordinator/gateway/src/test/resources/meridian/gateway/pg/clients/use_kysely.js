const { Kysely, PostgresDialect, sql } = require("kysely");
const { Migrator } = require("kysely/migration");
const { jsonArrayFrom } = require("kysely/helpers/postgres");
const { Pool } = require("pg");
const { run, rolledBack } = require("./steps");

const db = new Kysely({ dialect: new PostgresDialect({ pool: new Pool() }) });
const migrations = {};

async function migrate(name, up) {
  migrations[name] = { up };
  const { error, results } = await new Migrator({ db, provider: { getMigrations: async () => migrations } }).migrateToLatest();
  if (error) throw error;
  return results;
}

run({
  migrate: () => migrate("1", async ({ schema }) => {
    await schema.createTable("author")
      .addColumn("id", "serial", column => column.primaryKey())
      .addColumn("name", "varchar", column => column.notNull().unique())
      .addColumn("made", "timestamp", column => column.defaultTo(sql`now()`)).execute();
    await schema.createTable("book")
      .addColumn("title", "text")
      .addColumn("owner", "integer", column => column.references("author.id").onDelete("cascade")).execute();
  }),
  async change() {
    const first = await db.insertInto("author").values([{ name: "a" }, { name: "c" }]).returningAll().executeTakeFirst();
    await db.insertInto("book").values({ title: "x", owner: first.id }).execute();
    await db.updateTable("author").set({ name: "b" }).where("id", "=", first.id).execute();
    await db.deleteFrom("author").where("name", "=", "c").execute();
    return db.selectFrom("author").innerJoin("book", "owner", "id").select(["name", "title"]).limit(3).execute();
  },
  nest: () => db.selectFrom("author").select(query => [
    "name",
    jsonArrayFrom(query.selectFrom("book").select("title").whereRef("owner", "=", "author.id")).as("books"),
  ]).execute(),
  async rollBack() {
    await rolledBack(work => db.transaction().execute(work), inner => inner.deleteFrom("book").execute());
    return db.selectFrom("book").select("title").execute();
  },
  migrateAgain: () => migrate("2", ({ schema }) => schema.alterTable("author").addColumn("bio", "text").execute()),
  introspect: () => db.introspection.getTables(),
});
