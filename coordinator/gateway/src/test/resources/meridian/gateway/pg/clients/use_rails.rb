require "active_record"

Base = ActiveRecord::Base
Base.establish_connection(adapter: "postgresql", encoding: "unicode")
ActiveRecord::Migration.verbose = false

class CreateTables < ActiveRecord::Migration[6.1]
  def change
    create_table :authors do |t|
      t.string :name, null: false, index: { unique: true }
      t.jsonb :meta, default: {}
      t.string :state, default: "new"
      t.boolean :active, default: true
      t.timestamps
    end
    create_table :books do |t|
      t.string :title
      t.integer :pages, default: 0
      t.decimal :price, precision: 8, scale: 2, default: -1.5
      t.references :author, foreign_key: true
    end
  end
end

class ChangeColumns < ActiveRecord::Migration[6.1]
  def change
    add_column :authors, :bio, :string
    change_column :authors, :bio, :text
    add_column :books, :tags, :string, array: true, default: []
    rename_column :books, :title, :heading
    change_column_null :books, :pages, false, 0
    add_index :books, :heading, where: "pages > 0"
  end
end

class Author < Base
  has_many :books, dependent: :destroy
  validates :name, uniqueness: true
end

class Book < Base
  belongs_to :author
end

def migrate(*classes)
  migrations = classes.map.with_index(1) { |one, version| one.new(one.name, version) }
  p ActiveRecord::Migrator.new(:up, migrations, Base.connection.schema_migration).migrate.size
end

migrate CreateTables
Author.create!(name: "a").update!(name: "b")
Author.find_or_create_by!(name: "c").destroy
p Author.pluck(:name, :meta), Author.new.attributes.compact, Book.new.attributes.compact

Author.first.books.create!([{ title: "x" }, { title: "y" }])
p Author.eager_load(:books).order(:name).limit(2).map { |author| author.books.size }
p Author.joins(:books).group(:name).count
p Author.left_joins(:books).group(:id).select("authors.*, count(books.id) n").map(&:n)

Base.transaction do
  Book.delete_all
  raise ActiveRecord::Rollback
end
Book.first.then { |book| book.with_lock { book.increment!(:pages) } }
p Book.sum(:pages)

migrate CreateTables, ChangeColumns
author = { "id" => 9, "name" => "f", "created_at" => Time.at(0), "updated_at" => Time.at(0) }
Base.connection.insert_fixtures_set({ "books" => [{ "id" => 7, "author_id" => 9 }], "authors" => [author] }, %w[authors books])
p Book.count, Base.connection.reset_pk_sequence!("books")
Base.connection.rename_table(:books, :volumes)
puts ActiveRecord::SchemaDumper.dump(Base.connection, StringIO.new).string.lines.grep(/create_table|^ +t\.|foreign_key|Could not/)
