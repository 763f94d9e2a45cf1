const { execFileSync } = require("node:child_process");
const { eq } = require("drizzle-orm");
const { drizzle } = require("drizzle-orm/node-postgres");
const { migrate } = require("drizzle-orm/node-postgres/migrator");
const schema = require("./drizzle_schema");
const { url, run, rolledBack } = require("./steps");

const { author, book } = schema;
const db = drizzle(url, { schema });
const kit = (version, ...words) =>
  execFileSync("drizzle-kit", [...words, "--dialect=postgresql", "--schema=drizzle_schema.js"],
    { env: { ...process.env, SCHEMA_VERSION: version }, encoding: "utf8" });

function migrateTo(version) {
  kit(version, "generate", "--out=migrations");
  return migrate(db, { migrationsFolder: "migrations" });
}

run({
  migrate: () => migrateTo(1),
  async change() {
    const [first] = await db.insert(author).values([{ name: "a" }, { name: "c" }]).returning();
    await db.insert(book).values({ title: "x", owner: first.id });
    await db.insert(author).values({ name: "a" }).onConflictDoUpdate({ target: author.name, set: { name: "b" } });
    await db.update(book).set({ title: "y" });
    await db.delete(author).where(eq(author.name, "c"));
    return db.select({ name: author.name, title: book.title }).from(author).leftJoin(book, eq(book.owner, author.id));
  },
  nest: async () => (await db.query.author.findMany({ with: { books: true } })).map(row => row.books),
  async savepoint() {
    await db.transaction(async outer => {
      await outer.insert(author).values({ name: "d" });
      await rolledBack(work => outer.transaction(work), inner => inner.delete(book));
    });
    return [await db.$count(author), await db.$count(book)];
  },
  migrateAgain: () => migrateTo(2),
  push: () => kit(2, "push", "--url", url).trim().split("\n").pop(),
});
