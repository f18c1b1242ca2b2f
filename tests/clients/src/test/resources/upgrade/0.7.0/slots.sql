\ir ../0.6.0/slots.sql
