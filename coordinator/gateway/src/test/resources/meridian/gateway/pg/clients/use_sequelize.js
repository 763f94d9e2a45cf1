const { Sequelize, DataTypes, Op } = require("sequelize");
const { url, run, rolledBack } = require("./steps");

const db = new Sequelize(url, { logging: false });
const Author = db.define("Author", { name: { type: DataTypes.STRING, unique: true }, meta: DataTypes.JSONB });
const Book = db.define("Book", { title: DataTypes.STRING, pages: { type: DataTypes.INTEGER, defaultValue: 0 } });
Author.hasMany(Book);
Book.belongsTo(Author);
const schema = db.getQueryInterface();

run({
  migrate: () => db.sync().then(() => schema.showIndex("Authors")),
  async change() {
    await (await Author.create({ name: "a", meta: { k: 1 } })).update({ name: "b" });
    await Author.upsert({ name: "c" });
    await Author.destroy({ where: { name: "c" } });
    return Author.count({ where: { name: { [Op.iLike]: "B%" }, "meta.k": 1 } });
  },
  async join() {
    await Author.create({ name: "d", Books: [{ title: "x" }, { title: "y" }] }, { include: Book });
    const page = await Author.findAndCountAll({ include: { model: Book, required: true }, limit: 5, order: ["name"] });
    return page.rows.map(author => author.Books.length);
  },
  async transact() {
    await rolledBack(work => db.transaction(work), transaction => Author.create({ name: "e" }, { transaction }));
    await db.transaction(async transaction =>
      (await Book.findOne({ lock: true, transaction })).increment("pages", { transaction }));
    return [await Author.count(), await Book.sum("pages")];
  },
  async migrateAgain() {
    await schema.addColumn("Authors", "bio", DataTypes.STRING);
    await schema.changeColumn("Authors", "bio", { type: DataTypes.TEXT });
    await schema.addIndex("Books", ["title"]);
    await schema.renameColumn("Authors", "bio", "about");
    return Object.entries(await schema.describeTable("Authors")).sort();
  },
  alter: () => db.sync({ alter: true }).then(() => schema.getForeignKeyReferencesForTable("Books")),
  duplicate: () => Author.create({ name: "b" }).catch(error => [error.name, error.fields]),
  orphan: () => Book.create({ AuthorId: 99 }).catch(error => [error.name, error.index, error.parent.detail]),
});
