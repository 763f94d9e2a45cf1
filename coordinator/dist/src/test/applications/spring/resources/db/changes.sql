--liquibase formatted sql
--changeset example:1
create table audit(id bigint primary key);
