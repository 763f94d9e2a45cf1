import contextlib
import io
import pathlib

import sqlalchemy as sa
from alembic import autogenerate, command, config, migration
from sqlalchemy import orm

ENVIRONMENT = """
from alembic import context
from __main__ import Base, engine
with engine.connect() as connection:
    context.configure(connection=connection, target_metadata=Base.metadata)
    with context.begin_transaction():
        context.run_migrations()
"""
engine = sa.create_engine("postgresql+psycopg2://")
Base = orm.declarative_base()


class Author(Base):
    __tablename__ = "author"
    id = sa.Column(sa.Integer, primary_key=True)
    name = sa.Column(sa.String(80), unique=True, nullable=False)
    note = sa.Column(sa.String)
    made = sa.Column(sa.DateTime(timezone=True), server_default=sa.func.now())
    books = orm.relationship("Book")


class Book(Base):
    __tablename__ = "book"
    id = sa.Column(sa.Integer, primary_key=True)
    title = sa.Column(sa.Text, index=True)
    meta = sa.Column(sa.JSON)
    owner = sa.Column(sa.ForeignKey("author.id"))


def migrate():
    with contextlib.redirect_stdout(io.StringIO()):
        command.revision(settings, autogenerate=True)
    command.upgrade(settings, "head")
    with engine.connect() as connection:
        context = migration.MigrationContext.configure(connection, opts={"compare_server_default": True})
        print("remaining changes:", autogenerate.compare_metadata(context, Base.metadata))


settings = config.Config("alembic.ini")
with contextlib.redirect_stdout(io.StringIO()):
    command.init(settings, "migrations")
settings.set_main_option("script_location", "migrations")
pathlib.Path("migrations/env.py").write_text(ENVIRONMENT)
migrate()

with orm.Session(engine) as session:
    kept, deleted = Author(name="a", books=[Book(title="x", meta={"k": 1}), Book(title="y")]), Author(name="c")
    session.add_all([kept, deleted])
    session.flush()
    kept.name = "b"
    session.delete(deleted)
    session.commit()
    print([(one.name, len(one.books)) for one in session.query(Author).options(orm.joinedload(Author.books)).limit(3)])
    session.query(Book).delete()
    session.rollback()
    print(session.query(Book).count())

Author.bio = sa.Column(sa.Text)
migrate()
sa.Table("review", Base.metadata, sa.Column("verdict", sa.Enum("good", "bad", name="verdict")))
sa.Index("author_folded", sa.func.lower(Author.note), postgresql_where=Author.bio.is_(None))
migrate()
print(sa.inspect(engine).get_enums())
