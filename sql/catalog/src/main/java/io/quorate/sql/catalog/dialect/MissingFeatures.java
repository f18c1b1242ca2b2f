package io.quorate.sql.catalog.dialect;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.regex.Pattern;

/// The built-in objects of PostgreSQL 16 to 18 that Quorate lacks. They are consulted only after a lookup has failed, so they
/// hide no user's object. A database of version 15 keeps that lookup's error, by which programs test for features.
public enum MissingFeatures {
    /// Matches a call as messages show it: first the new names, then the new overloads of older ones.
    FUNCTION(
            "function",
            """
            ( array_(sample|shuffle) | casefold | crc32c? | date_(add|subtract) | erfc? | l?gamma | random_normal
            | has_largeobject_privilege | (icu_)?unicode_version | unicode_assigned | jsonb_populate_record_valid
            | system_user | to_(bin|oct|regtypemod) | xmltext
            | any_value_transfn | (bytea|record)_(larger|smaller) | gist_translate_cmptype_common
            | hash(bool|bytea|cid|date|xid8?)(extended)? | timestamptz_hash(_extended)?
            | pg_(available_wal_summaries|basetype|column_toast_chunk_id|input_error_info|input_is_valid)
            | pg_get_(acl|aios|loaded_modules|shmem_allocations_numa|wait_events|wal_summarizer_state)
            | pg_(log_standby_snapshot|ls_summariesdir|numa_available|read_(binary_)?file|split_walfile_name)
            | pg_(sync_replication_slots|timezone_abbrevs_(abbrevs|zone)|wal_summary_contents)
            | pg_stat_(get_\\w+|have_stats|reset_backend_stats)
            ) \\(.*\\)
            | bytea \\((smallint|integer|bigint)\\)
            | (int[248]|reverse) \\(bytea\\)
            | (max|min) \\(record\\)
            | regexp_(count|instr|like|match(es)?|replace|split_to_(array|table)|substr) \\(.*=>.*\\)
            | timezone \\(time[^,]*\\)
            | (jsonb?_strip_nulls|random) \\([^,]*,[^,]*\\)
            | (generate_series|pg_logical_emit_message) \\(([^,]*,){3}[^,]*\\)
            | pg_create_logical_replication_slot \\((([^,]*,){4}|.*failover\\s=>).*\\)
            """),
    CAST(
            "a cast from",
            "bytea\\sto\\s(smallint|integer|bigint) | (smallint|integer|bigint)\\sto\\sbytea"),
    /// A function without parentheses, which is parsed as a column.
    VALUE_FUNCTION("function", "system_user");

    private final String noun;
    private final Pattern members;

    MissingFeatures(String noun, String members) {
        this.noun = noun;
        this.members = Pattern.compile("(pg_catalog\\.)?(" + members + ")", Pattern.COMMENTS);
    }

    /// Throws 0A000 if that version of PostgreSQL has the object that was not found.
    public void refuse(String written, PostgresVersion version, int position) {
        if (version.has(Difference.NEWER_FEATURES) && members.matcher(written).matches()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            noun + " " + written + " is not supported")
                    .withPosition(position);
        }
    }
}
