-- Each user runs these in both databases. A forbidden write is refused at the commit, so these commit, and change nothing.
select count(*) n from X_city
select count(*) n from X_placed
select count(*) n from X_app.task
select count(*) n from X_job
select count(*) n from X_homed
select count(*) n from X_sale
update X_app.task set id = id ;; commit
update X_audit set what = what ;; commit
create table X_mine(id int primary key) ;; drop table X_mine ;; commit
