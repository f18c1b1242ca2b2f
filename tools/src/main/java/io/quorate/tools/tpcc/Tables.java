package io.quorate.tools.tpcc;

import java.util.List;

/// The schema. Names have a prefix because a load drops the tables.
///
/// The specification gives the history no key. Here it has one that begins with the warehouse, or one node would take all its rows.
final class Tables {
    static final List<String> NAMES =
            List.of(
                    "tpcc_warehouse",
                    "tpcc_district",
                    "tpcc_customer",
                    "tpcc_history",
                    "tpcc_order",
                    "tpcc_new_order",
                    "tpcc_order_line",
                    "tpcc_item",
                    "tpcc_stock");

    static final List<String> BEFORE_LOAD =
            List.of(
                    "DROP TABLE IF EXISTS " + String.join(", ", NAMES),
                    """
                    CREATE TABLE tpcc_warehouse (
                        w_id int PRIMARY KEY, w_name varchar(10) NOT NULL,
                        w_street_1 varchar(20), w_street_2 varchar(20), w_city varchar(20), w_state char(2), w_zip char(9),
                        w_tax numeric(4, 4) NOT NULL, w_ytd numeric(12, 2) NOT NULL)\
                    """,
                    """
                    CREATE TABLE tpcc_district (
                        d_w_id int, d_id int, d_name varchar(10) NOT NULL,
                        d_street_1 varchar(20), d_street_2 varchar(20), d_city varchar(20), d_state char(2), d_zip char(9),
                        d_tax numeric(4, 4) NOT NULL, d_ytd numeric(12, 2) NOT NULL, d_next_o_id int NOT NULL,
                        PRIMARY KEY (d_w_id, d_id))\
                    """,
                    """
                    CREATE TABLE tpcc_customer (
                        c_w_id int, c_d_id int, c_id int,
                        c_first varchar(16) NOT NULL, c_middle char(2), c_last varchar(16) NOT NULL,
                        c_street_1 varchar(20), c_street_2 varchar(20), c_city varchar(20), c_state char(2), c_zip char(9),
                        c_phone char(16), c_since timestamp NOT NULL, c_credit char(2) NOT NULL,
                        c_credit_lim numeric(12, 2) NOT NULL, c_discount numeric(4, 4) NOT NULL,
                        c_balance numeric(12, 2) NOT NULL, c_ytd_payment numeric(12, 2) NOT NULL,
                        c_payment_cnt int NOT NULL, c_delivery_cnt int NOT NULL, c_data varchar(500) NOT NULL,
                        PRIMARY KEY (c_w_id, c_d_id, c_id))\
                    """,
                    """
                    CREATE TABLE tpcc_history (
                        h_c_w_id int NOT NULL, h_c_d_id int NOT NULL, h_c_id int NOT NULL,
                        h_w_id int NOT NULL, h_d_id int NOT NULL,
                        h_date timestamp NOT NULL, h_amount numeric(6, 2) NOT NULL, h_data varchar(24) NOT NULL,
                        h_id uuid DEFAULT gen_random_uuid(), PRIMARY KEY (h_w_id, h_id))\
                    """,
                    """
                    CREATE TABLE tpcc_order (
                        o_w_id int, o_d_id int, o_id int, o_c_id int NOT NULL, o_entry_d timestamp NOT NULL,
                        o_carrier_id int, o_ol_cnt int NOT NULL, o_all_local int NOT NULL,
                        PRIMARY KEY (o_w_id, o_d_id, o_id))\
                    """,
                    """
                    CREATE TABLE tpcc_new_order (
                        no_w_id int, no_d_id int, no_o_id int, PRIMARY KEY (no_w_id, no_d_id, no_o_id))\
                    """,
                    """
                    CREATE TABLE tpcc_order_line (
                        ol_w_id int, ol_d_id int, ol_o_id int, ol_number int,
                        ol_i_id int NOT NULL, ol_supply_w_id int NOT NULL, ol_delivery_d timestamp,
                        ol_quantity int NOT NULL, ol_amount numeric(6, 2) NOT NULL, ol_dist_info char(24) NOT NULL,
                        PRIMARY KEY (ol_w_id, ol_d_id, ol_o_id, ol_number))\
                    """,
                    """
                    CREATE TABLE tpcc_item (
                        i_id int PRIMARY KEY, i_im_id int NOT NULL, i_name varchar(24) NOT NULL,
                        i_price numeric(5, 2) NOT NULL, i_data varchar(50) NOT NULL)\
                    """,
                    """
                    CREATE TABLE tpcc_stock (
                        s_w_id int, s_i_id int, s_quantity int NOT NULL,
                        s_dist_01 char(24), s_dist_02 char(24), s_dist_03 char(24), s_dist_04 char(24), s_dist_05 char(24),
                        s_dist_06 char(24), s_dist_07 char(24), s_dist_08 char(24), s_dist_09 char(24), s_dist_10 char(24),
                        s_ytd int NOT NULL, s_order_cnt int NOT NULL, s_remote_cnt int NOT NULL, s_data varchar(50) NOT NULL,
                        PRIMARY KEY (s_w_id, s_i_id))\
                    """);

    static final List<String> AFTER_LOAD =
            List.of(
                    "CREATE INDEX tpcc_customer_name ON tpcc_customer (c_w_id, c_d_id, c_last, c_first)",
                    "CREATE INDEX tpcc_order_customer ON tpcc_order (o_w_id, o_d_id, o_c_id, o_id)",
                    "VACUUM ANALYZE " + String.join(", ", NAMES),
                    foreignKey("district", "d_w_id", "warehouse"),
                    foreignKey("customer", "c_w_id, c_d_id", "district"),
                    foreignKey("history", "h_c_w_id, h_c_d_id, h_c_id", "customer"),
                    foreignKey("history", "h_w_id, h_d_id", "district"),
                    foreignKey("order", "o_w_id, o_d_id, o_c_id", "customer"),
                    foreignKey("new_order", "no_w_id, no_d_id, no_o_id", "order"),
                    foreignKey("order_line", "ol_w_id, ol_d_id, ol_o_id", "order"),
                    foreignKey("order_line", "ol_supply_w_id, ol_i_id", "stock"),
                    foreignKey("stock", "s_w_id", "warehouse"),
                    foreignKey("stock", "s_i_id", "item"));

    private Tables() {}

    private static String foreignKey(String table, String columns, String parent) {
        return "ALTER TABLE tpcc_%s ADD FOREIGN KEY (%s) REFERENCES tpcc_%s"
                .formatted(table, columns, parent);
    }
}
