/*
 * An async commit whose second phase is a notice. NoticeModelTest verifies it with Spin.
 *
 * The transaction FIRST writes two keys. SECOND locks one of them in the leader's memory, reads it, and prewrites it. Answers
 * and notices may be lost, the coordinator may die, leaders change, and the region splits between the keys.
 *
 * A command reads all earlier entries of its keys, and is applied only after them, so it is one atomic step. Row locks are
 * granted while an entry carries the decision of their key, so that entry is proposed in one step and applied in another.
 *
 * Each FAULT_ macro breaks one rule.
 */

#define PRIMARY 0
#define HOT 1

/* Owners of a stored lock. */
#define NOBODY 0
#define FIRST 1
#define SECOND 2

/* An outcome is OPEN, a commit timestamp, or ROLLED_BACK. */
#define OPEN 0
#define ROLLED_BACK 9

#define highestMinCommit (minCommit[PRIMARY] > minCommit[HOT] -> minCommit[PRIMARY] : minCommit[HOT])

/* Replicated state, by key. */
byte owner[2];
byte minCommit[2];
byte record[2]; /* of FIRST */

/* The leader's memory. */
byte decided[2];
bool isHeld; /* SECOND's row lock */

/* Commit timestamps in transit, by key. */
byte notice[2];
byte carried[2];

bool isSplit;
bool hasSecondPrewritten;
byte outcome; /* the first that anybody saw */

/* Clients, readers and records must all agree on the outcome and its timestamp. */
#define observe(seen) assert(outcome == OPEN || outcome == seen); outcome = seen

inline writeRecord(key, verdict) {
    observe(verdict);
    record[key] = verdict;
    owner[key] = (owner[key] == FIRST -> NOBODY : owner[key]);
    decided[key] = OPEN
}

/* What a command finds: it takes a decided lock for its record. */
#define status(key) (owner[key] == FIRST -> decided[key] : record[key])
#define isLocked(key) (owner[key] == FIRST && decided[key] == OPEN)

#ifdef FAULT_WRITE_OVERTAKES_CARRIER
#define mayWrite(key) true
#else
#define mayWrite(key) (carried[key] == OPEN)
#endif

active [2] proctype prewrite() {
    atomic {
        if
        :: record[_pid] == OPEN && owner[_pid] == NOBODY && !(_pid == HOT && isHeld) ->
            owner[_pid] = FIRST;
            if
            :: minCommit[_pid] = 1
            :: minCommit[_pid] = 3 /* the region was read later */
            fi
        :: skip /* lost or refused */
        fi
    }
}

inline decide() {
    atomic { minCommit[PRIMARY] > 0 && minCommit[HOT] > 0 ->
        observe(highestMinCommit);
        notice[PRIMARY] = outcome;
        notice[HOT] = outcome
    }
}

#ifdef FAULT_WHOLE_COMMIT_ROLLED_BACK
/* A leader decides although the coordinator may still roll back. */
active proctype wholeLeader() {
    decide()
}
#endif

/*
 * The coordinator may die between any two messages, which is the same as losing the rest. For a whole commit, its leader
 * takes the first choice, and the coordinator runs the recovery below in place of the second.
 */
active proctype coordinator() {
    if
    :: decide()
    :: skip -> /* It missed an answer, and tries to roll back. */
#ifdef FAULT_NOTICE_WITHOUT_ALL_ANSWERS
        notice[HOT] = minCommit[HOT];
#endif
        atomic { mayWrite(PRIMARY) ->
            if
            :: status(PRIMARY) == OPEN -> writeRecord(PRIMARY, ROLLED_BACK)
            :: else -> observe(status(PRIMARY))
            fi
        }
    :: skip /* It died before the answers. */
    fi
}

inline lead(key) {
    if
    :: notice[key] != OPEN -> decided[key] = notice[key] /* It may arrive again. */
    :: notice[key] != OPEN -> notice[key] = OPEN
    :: status(key) != OPEN -> observe(status(key)) /* a reader */
    :: owner[key] == FIRST && decided[key] != OPEN && carried[key] == OPEN ->
        carried[key] = decided[key];
#ifdef FAULT_DECISION_FORGOTTEN_WHEN_PROPOSED
        decided[key] = OPEN
#endif
    :: carried[key] != OPEN -> /* Replicas apply the writes blindly. */
        writeRecord(key, carried[key]);
        owner[key] = NOBODY;
        carried[key] = OPEN;
        assert(!hasSecondPrewritten || owner[HOT] == SECOND)
    :: carried[key] != OPEN -> carried[key] = OPEN /* The log refused the entry. */
    fi
}

/* An entry of the old term is applied before the new leader serves, or never. */
inline loseLeader(key) {
    decided[key] = OPEN;
    carried[key] = OPEN;
    isHeld = isHeld && key != HOT
}

active proctype regions() {
    do
    :: atomic { lead(PRIMARY) }
    :: atomic { lead(HOT) }
    :: atomic { !isSplit -> loseLeader(PRIMARY); loseLeader(HOT) }
    :: atomic { isSplit -> loseLeader(PRIMARY) }
    :: atomic { isSplit -> loseLeader(HOT) }
    :: atomic { !isSplit -> /* Entries behind the split are void, and the new region starts with empty memory. */
            isSplit = true;
            carried[PRIMARY] = OPEN;
            loseLeader(HOT)
        }
    od
}

#define followsCommit (seenVersion > 0)

#ifdef FAULT_PREDECESSOR_TAKEN_FOR_THIEF
#define mayBePredecessor false
#else
#define mayBePredecessor (minCommit[HOT] <= seenVersion)
#endif

active proctype second() {
    atomic { !isLocked(HOT) -> isHeld = true };
    byte seenVersion; /* the version that it read */
    atomic { isHeld -> seenVersion = (status(HOT) == ROLLED_BACK -> 0 : status(HOT)) };
    if
    :: atomic { !isHeld && isLocked(HOT) && !mayBePredecessor -> assert(!followsCommit) } /* It reports its lock as lost. */
    :: atomic { mayWrite(HOT) && (isHeld || !isLocked(HOT)) ->
#ifndef FAULT_WRITE_WITHOUT_DECISION
            if
            :: owner[HOT] == FIRST && decided[HOT] != OPEN -> writeRecord(HOT, decided[HOT])
            :: else
            fi;
#endif
            assert(!followsCommit || record[HOT] == outcome);
            owner[HOT] = SECOND;
            isHeld = false;
            hasSecondPrewritten = true
        }
    fi
}

inline resolve(key) {
    atomic { mayWrite(key) ->
        if
#ifdef FAULT_RESOLUTION_NOT_LOGGED
        :: decided[key] != OPEN
#endif
        :: owner[key] == FIRST -> writeRecord(key, verdict)
        :: else
        fi
    }
}

/* AsyncRecovery after the locks have expired, on behalf of garbage collection. */
active proctype recovery() {
    byte verdict;
    atomic { mayWrite(PRIMARY) ->
        if
        :: owner[PRIMARY] == NOBODY && record[PRIMARY] == OPEN -> writeRecord(PRIMARY, ROLLED_BACK)
        :: else
        fi;
        verdict = status(PRIMARY)
    };
    if
    :: verdict == OPEN ->
        atomic { mayWrite(HOT) ->
            if
            :: owner[HOT] != FIRST && record[HOT] == OPEN -> writeRecord(HOT, ROLLED_BACK)
            :: else
            fi;
            verdict = (isLocked(HOT) -> highestMinCommit : status(HOT))
        }
    :: else
    fi;
    resolve(PRIMARY);
    verdict = (record[PRIMARY] == OPEN -> verdict : record[PRIMARY]);
    resolve(HOT);
    /* Garbage collection may now delete either record, so no lock may depend on it. */
    assert(verdict == ROLLED_BACK || (record[PRIMARY] == verdict && record[HOT] == verdict))
}
