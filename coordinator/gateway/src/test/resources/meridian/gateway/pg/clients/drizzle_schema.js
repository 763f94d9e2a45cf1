const { pgTable, integer, serial, text, timestamp, varchar } = require("drizzle-orm/pg-core");
const { relations } = require("drizzle-orm");

const author = pgTable("author", {
  id: integer().primaryKey().generatedAlwaysAsIdentity(),
  name: varchar({ length: 80 }).notNull().unique(),
  made: timestamp().defaultNow(),
  ...(process.env.SCHEMA_VERSION === "2" ? { bio: text() } : {}),
});
const book = pgTable("book", { id: serial().primaryKey(), title: text(), owner: integer().references(() => author.id) });

module.exports = {
  author,
  book,
  toBooks: relations(author, ({ many }) => ({ books: many(book) })),
  toAuthor: relations(book, ({ one }) => ({ author: one(author, { fields: [book.owner], references: [author.id] }) })),
};
