const { DataSource, EntitySchema, ILike, In } = require("typeorm");
const { url, run, rolledBack } = require("./steps");

const id = { type: Number, primary: true, generated: true };
const author = more => new EntitySchema({
  name: "author",
  columns: { id, name: { type: String, unique: true }, made: { type: "timestamp", createDate: true }, ...more },
  relations: { books: { type: "one-to-many", target: "book", inverseSide: "author", cascade: true } },
});
const book = new EntitySchema({
  name: "book",
  columns: { id, title: { type: String }, pages: { type: Number, default: 0 } },
  relations: { author: { type: "many-to-one", target: "author", onDelete: "CASCADE" } },
});
const token = new EntitySchema({
  name: "token",
  columns: {
    id: { type: "uuid", primary: true, generated: "uuid" },
    state: { type: "enum", enum: ["new", "used"], default: "new" },
    scopes: { type: "text", array: true, default: [] },
  },
});
let db;

// Returns the changes that TypeORM still finds necessary afterwards.
async function migrate(...entities) {
  db = await new DataSource({ type: "postgres", url, entities }).initialize();
  await db.synchronize();
  return (await db.driver.createSchemaBuilder().log()).upQueries;
}

run({
  migrate: () => migrate(author({}), book),
  async change() {
    const authors = db.getRepository("author");
    await authors.save({ ...await authors.save({ name: "a" }), name: "b" });
    await authors.upsert({ name: "c" }, ["name"]);
    await authors.delete({ name: In(["c"]) });
    return [await authors.countBy({ name: ILike("B%") }), await authors.existsBy({ name: "c" })];
  },
  async join() {
    await db.manager.save("author", { name: "d", books: [{ title: "x" }, { title: "y" }] });
    const [rows, count] =
      await db.manager.findAndCount("author", { relations: { books: true }, order: { name: "ASC" }, take: 5, skip: 1 });
    return [count, rows.map(row => row.books.length)];
  },
  async transact() {
    await rolledBack(work => db.transaction(work), manager => manager.save("author", { name: "e" }));
    await db.transaction(async manager => {
      await manager.findOne("book", { where: { title: "x" }, lock: { mode: "pessimistic_write" } });
      await manager.increment("book", { title: "x" }, "pages", 1);
    });
    return [await db.manager.count("author"), await db.manager.sum("book", "pages")];
  },
  migrateAgain: () => migrate(author({ bio: { type: "text", nullable: true } }), book),
  migrateTypes: () => migrate(token),
  dropAll: () => db.dropDatabase(),
});
