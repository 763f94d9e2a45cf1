create table note(id uuid primary key, state varchar(255));
