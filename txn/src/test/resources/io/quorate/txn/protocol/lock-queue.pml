/*
 * Prewrites that queue on their key. QueueModelTest verifies it with Spin.
 *
 * Three whole async commits each write one or both of two keys, which lie in two regions. Each computes its values from the
 * newest versions, which may be pending. A region may lose its leader, with any suffix of its log and all decisions that are
 * not logged. A gateway then repeats its prewrite, or dies. Resolvers and readers run at any time.
 *
 * Row locks are left out: they may be lost, so no rule relies on them. Only prewrites are appended and applied in two steps.
 * Any other command answers after the entries before it, so it is one step on an applied log.
 *
 * Each FAULT_ macro breaks one rule.
 */

#define KEYS 2
#define TXNS 3
#define NOBODY TXNS

/* Each further failover multiplies the states by twenty or more. */
#ifndef FAILOVERS_MAX
#define FAILOVERS_MAX 1
#endif

/* What a transaction has on a key. */
#define NOTHING 0
#define QUEUED 1
#define FIRST 2
#define COMMITTED 3
#define ENDED 4 /* a rollback record */

/* An outcome is OPEN, a commit timestamp, or ROLLED_BACK. */
#define OPEN 0
#define ROLLED_BACK 255

#define at(key, txn) ((key) * TXNS + (txn))
#define max(one, other) ((one) > (other) -> (one) : (other))

/* Replicated state, by key and transaction. */
byte state[KEYS * TXNS];
byte minCommit[KEYS * TXNS];
byte ahead[KEYS * TXNS]; /* of a queued lock: the owner of the lock before it */
byte last[KEYS] = NOBODY; /* the owner of the last lock */
byte newest[KEYS] = NOBODY; /* the owner of the newest commit record */

/* The leaders' memory. */
bool isInTail[KEYS * TXNS]; /* appended, and not applied */
bool isDecided[KEYS * TXNS];
byte newestRead[KEYS];
byte promised[TXNS]; /* the commit timestamp, once its locks count as pending versions */

/* The gateways. */
bool writes[KEYS * TXNS];
byte seen[KEYS * TXNS]; /* the writer of the version that the transaction saw */
byte floor[KEYS * TXNS];
byte fresh[TXNS]; /* drawn for the commit */
bool isBroken[TXNS]; /* a failover has come between its call and its decision */
bool isAppended[TXNS];
byte begun;

/* The resolvers share what they learn. */
byte primaryMinCommit[TXNS];
byte outcome[TXNS]; /* the first that anybody saw */

byte oracle; /* its last timestamp, which is even */
byte failovers;

/* A reader's answer needs each of these transactions to commit after this timestamp, or never. */
byte passedAt[TXNS];

hidden byte other, next, bound, place; /* temporaries of a step */

#define isLocked(key, txn) (state[at(key, txn)] == QUEUED || state[at(key, txn)] == FIRST)
#define isCommitted(txn) (outcome[txn] != OPEN && outcome[txn] != ROLLED_BACK)
#define isApplied(key) (!isInTail[at(key, 0)] && !isInTail[at(key, 1)] && !isInTail[at(key, 2)])
#define onAllKeys(has, txn) ((!writes[at(0, txn)] || has(0, txn)) && (!writes[at(1, txn)] || has(1, txn)))
#define primaryOf(txn) (writes[at(0, txn)] -> 0 : 1)
#define highestMinCommit(txn) max(minCommit[at(0, txn)], minCommit[at(1, txn)])
#define isBehind(key, txn, owner) (state[at(key, txn)] == QUEUED && ahead[at(key, txn)] == owner)
#define behind(key, owner) \
    (isBehind(key, 0, owner) -> 0 : (isBehind(key, 1, owner) -> 1 : (isBehind(key, 2, owner) -> 2 : NOBODY)))

/* A command takes a decided lock for its record, which promotes the lock behind it. */
#define hasItsTurn(key, txn) (state[at(key, txn)] == FIRST || (state[at(key, txn)] == QUEUED \
    && isDecided[at(key, ahead[at(key, txn)])] && outcome[ahead[at(key, txn)]] <= floor[at(key, txn)]))

#ifdef FAULT_QUEUED_LOCK_COUNTS_AS_PREWRITTEN
#define isPrewritten(key, txn) isLocked(key, txn)
#else
#define isPrewritten(key, txn) hasItsTurn(key, txn)
#endif

/* A commit follows the version that it saw, at or below its floor, and no other commit follows that version. */
inline checkCommitOn(key, txn) {
    if
    :: writes[at(key, txn)] ->
        other = seen[at(key, txn)];
        assert(other == NOBODY || (isCommitted(other) && outcome[other] <= floor[at(key, txn)]));
        for (other : 0 .. TXNS - 1) {
            assert(other == txn || !isCommitted(other) || !writes[at(key, other)]
                || seen[at(key, other)] != seen[at(key, txn)])
        }
    :: else
    fi
}

/* Clients, readers and records all agree on the outcome and its timestamp. */
inline observe(txn, verdict) {
    assert(outcome[txn] == OPEN || outcome[txn] == verdict);
    outcome[txn] = verdict;
    if
    :: outcome[txn] == ROLLED_BACK ->
        /* Only a failover ends a transaction on which others may depend. */
        assert(promised[txn] == OPEN || failovers > 0)
    :: else ->
        assert(outcome[txn] > passedAt[txn]);
        checkCommitOn(0, txn);
        checkCommitOn(1, txn)
    fi;
    passedAt[txn] = 0;
    primaryMinCommit[txn] = 0
}

/* Clears what no later step reads, so that equal states are merged. */
#define hasEnded(key, txn) (state[at(key, txn)] >= COMMITTED)

inline forget(key, txn) {
    minCommit[at(key, txn)] = 0;
    ahead[at(key, txn)] = 0;
    isDecided[at(key, txn)] = false;
    if
    :: onAllKeys(hasEnded, txn) ->
        fresh[txn] = 0;
        promised[txn] = OPEN;
        isBroken[txn] = false;
        isAppended[txn] = false;
        floor[at(0, txn)] = 0;
        floor[at(1, txn)] = 0;
        seen[at(0, txn)] = (isCommitted(txn) -> seen[at(0, txn)] : 0);
        seen[at(1, txn)] = (isCommitted(txn) -> seen[at(1, txn)] : 0)
    :: else
    fi
}

/* Rolls back a transaction's lock on a key, and all locks behind it. */
inline rollBack(key, owner) {
    next = owner;
    if
    :: isLocked(key, next) -> last[key] = (state[at(key, next)] == QUEUED -> ahead[at(key, next)] : NOBODY)
    :: else
    fi;
    do
    :: next == NOBODY -> break
    :: else ->
        observe(next, ROLLED_BACK);
        state[at(key, next)] = ENDED;
        forget(key, next);
#ifdef FAULT_QUEUE_SURVIVES_ROLLBACK
        next = behind(key, next);
        if
        :: next != NOBODY -> state[at(key, next)] = FIRST
        :: else
        fi;
        break
#else
        next = behind(key, next)
#endif
    od;
    skip
}

#ifdef FAULT_QUEUE_SURVIVES_LATE_COMMIT
#define isInTime(key, owner, successor) true
#else
#define isInTime(key, owner, successor) (outcome[owner] <= floor[at(key, successor)])
#endif

/* Commits the first lock. The same entry promotes the next one, or rolls the queue back. */
inline commit(key, owner) {
    assert(outcome[owner] >= minCommit[at(key, owner)] && seen[at(key, owner)] == newest[key]);
    state[at(key, owner)] = COMMITTED;
    forget(key, owner);
    newest[key] = owner;
    next = behind(key, owner);
    if
    :: next == NOBODY -> last[key] = NOBODY
    :: next != NOBODY && isInTime(key, owner, next) -> state[at(key, next)] = FIRST; ahead[at(key, next)] = 0
    :: else -> rollBack(key, next); last[key] = NOBODY
    fi
}

/* Gateways. */

#define isPending(key, txn) (!isLocked(key, txn) || promised[txn] != OPEN)
#define mayGrant(key) (isPending(key, 0) && isPending(key, 1) && isPending(key, 2))

inline lock(key) {
    writes[at(key, begun)] = true;
    other = (last[key] != NOBODY -> last[key] : newest[key]);
    seen[at(key, begun)] = other;
    floor[at(key, begun)] = (other == NOBODY -> 0 : (last[key] != NOBODY -> promised[other] : outcome[other]))
}

inline beginCommit() {
    oracle = oracle + 2;
    fresh[begun] = oracle;
    begun++
}

/* The keys are symmetric, so the first transaction needs no case for the second key alone. */
active proctype gateways() {
    do
    :: d_step { begun < TXNS && mayGrant(0) -> lock(0); beginCommit() }
    :: d_step { begun > 0 && begun < TXNS && mayGrant(1) -> lock(1); beginCommit() }
    :: d_step { begun < TXNS && mayGrant(0) && mayGrant(1) -> lock(0); lock(1); beginCommit() }
    od
}

#define admits(key, owner, txn) \
    (!isLocked(key, owner) || (promised[owner] != OPEN && promised[owner] <= floor[at(key, txn)]))
#define mayAppend(key, txn) (writes[at(key, txn)] && state[at(key, txn)] == NOTHING \
    && admits(key, 0, txn) && admits(key, 1, txn) && admits(key, 2, txn) \
    && (newest[key] == NOBODY || outcome[newest[key]] <= floor[at(key, txn)]) && findsPredecessor(key, txn))

#ifdef FAULT_PREWRITE_CHECKS_ONLY_FLOOR
#define findsPredecessor(key, txn) true
#else
#define findsPredecessor(key, txn) (seen[at(key, txn)] == NOBODY || isLocked(key, seen[at(key, txn)]) \
    || state[at(key, seen[at(key, txn)])] == COMMITTED)
#endif

inline prewrite(key, txn) {
    state[at(key, txn)] = (last[key] == NOBODY -> FIRST : QUEUED);
    ahead[at(key, txn)] = (last[key] == NOBODY -> 0 : last[key]);
    last[key] = txn;
    isInTail[at(key, txn)] = true;
    minCommit[at(key, txn)] = max(fresh[txn], newestRead[key]) + 1;
    isAppended[txn] = true;
    if
#ifdef FAULT_RELEASE_BEFORE_LAST_APPEND
    :: !isBroken[txn] && promised[txn] == OPEN -> promised[txn] = highestMinCommit(txn)
#else
    :: !isBroken[txn] && onAllKeys(isLocked, txn) -> promised[txn] = highestMinCommit(txn)
#endif
    :: else
    fi
}

/* Leaders. */

#define mayApply(key, txn) (isInTail[at(key, txn)] && !(state[at(key, txn)] == QUEUED && isInTail[at(key, ahead[at(key, txn)])]))

#ifdef FAULT_DECISION_BEFORE_PREDECESSOR
#define isReady(key, txn) (isLocked(key, txn) && !isInTail[at(key, txn)])
#else
#define isReady(key, txn) (hasItsTurn(key, txn) && !isInTail[at(key, txn)])
#endif

#define mayDecide(txn) (promised[txn] != OPEN && !isBroken[txn] && onAllKeys(isReady, txn) \
    && !isDecided[at(primaryOf(txn), txn)])

inline decide(txn) {
    observe(txn, promised[txn]);
    isDecided[at(0, txn)] = writes[at(0, txn)];
    isDecided[at(1, txn)] = writes[at(1, txn)]
}

/* A failover changes nothing while no transaction is at work on the key. */
#define isAtWork(key, txn) (writes[at(key, txn)] && state[at(key, txn)] < COMMITTED)
#define mayFailOver(key) (failovers < FAILOVERS_MAX && (isAtWork(key, 0) || isAtWork(key, 1) || isAtWork(key, 2)))

/* The other region goes on granting the pending versions, since it has not heard of the failover. */
inline failOver(key) {
    oracle = oracle + 2;
    newestRead[key] = oracle;
    do
    :: last[key] != NOBODY && isInTail[at(key, last[key])] ->
        place = at(key, last[key]);
        last[key] = (state[place] == QUEUED -> ahead[place] : NOBODY);
        state[place] = NOTHING;
        minCommit[place] = 0;
        ahead[place] = 0;
        isInTail[place] = false
    :: else -> break
    od;
    for (other : 0 .. TXNS - 1) {
        isDecided[at(key, other)] = false;
        isBroken[other] = isBroken[other] || (isAppended[other] && writes[at(key, other)])
    };
    skip
}

active proctype leaders() {
    do
    :: d_step { mayDecide(0) -> decide(0) }
    :: d_step { mayDecide(1) -> decide(1) }
    :: d_step { mayDecide(2) -> decide(2) }
    :: d_step { mayFailOver(0) -> failovers++; failOver(0) }
    :: d_step { mayFailOver(1) -> failovers++; failOver(1) }
    :: d_step { mayFailOver(0) && mayFailOver(1) -> failovers++; failOver(0); failOver(1) } /* Their node crashes. */
    /* When nothing else can happen, every lock has been resolved. */
    :: timeout -> assert(last[0] == NOBODY && last[1] == NOBODY); break
    od
}

/* Resolvers: readers, writers, garbage collection, and a gateway after a cancel or a lost answer. */

#define hasSuccessor(txn) (behind(0, txn) != NOBODY || behind(1, txn) != NOBODY)

#define isMissing(key, txn) (writes[at(key, txn)] && state[at(key, txn)] == NOTHING)

/*
 * Heartbeats keep a transaction alive while its prewrite waits. If the holder has stored all its locks, the deadlock detector
 * sees no cycle.
 */
#define waitsOn(key, txn) (isMissing(key, txn) && last[key] != NOBODY && onAllKeys(isLocked, last[key]))
#define mayExpire(txn) (!waitsOn(0, txn) && !waitsOn(1, txn))

#ifdef FAULT_FIRST_LOCK_MUST_EXPIRE
#define mayEnd(txn) mayExpire(txn)
#else
#define mayEnd(txn) (mayExpire(txn) || hasSuccessor(txn))
#endif

#define KEY ((_pid - 2) / TXNS)
#define TXN ((_pid - 2) % TXNS)
#define OWN at(KEY, TXN)

/* The commands of one transaction on one key. A resolution of a queued lock names the first lock, and so has no step. */
active [KEYS * TXNS] proctype commands() {
    do
    :: d_step { mayAppend(KEY, TXN) -> prewrite(KEY, TXN) }
    :: d_step { mayApply(KEY, TXN) -> isInTail[OWN] = false }
    :: d_step { isApplied(KEY) && KEY == 0 && writes[at(1, TXN)] && isPrewritten(KEY, TXN) && outcome[TXN] == OPEN &&
            primaryMinCommit[TXN] == 0 -> primaryMinCommit[TXN] = minCommit[OWN] }
    :: d_step { isApplied(KEY) && isPrewritten(KEY, TXN) && outcome[TXN] == OPEN &&
            (!writes[at(1 - KEY, TXN)] || (KEY == 1 && primaryMinCommit[TXN] > 0)) ->
            bound = max(primaryMinCommit[TXN], minCommit[OWN]);
            observe(TXN, bound) }
    :: d_step { isApplied(KEY) && isMissing(KEY, TXN) && isAppended[TXN] && mayEnd(TXN) -> rollBack(KEY, TXN) }
    :: d_step { isApplied(KEY) && isLocked(KEY, TXN) && outcome[TXN] == ROLLED_BACK -> rollBack(KEY, TXN) }
    :: d_step { isApplied(KEY) && state[OWN] == FIRST && isCommitted(TXN) -> commit(KEY, TXN); skip }
#ifdef FAULT_GATEWAY_ROLLS_BACK_WHOLE_COMMIT
    :: d_step { isApplied(KEY) && KEY == primaryOf(TXN) && isLocked(KEY, TXN) && isBroken[TXN] && !isDecided[OWN] ->
            rollBack(KEY, TXN) }
#endif
#ifdef FAULT_QUEUED_LOCK_COUNTS_AS_MISSING
    :: d_step { isApplied(KEY) && state[OWN] == QUEUED && !hasItsTurn(KEY, TXN) -> rollBack(KEY, TXN) }
#endif
    od
}

/* Readers. */

#define isFirst(key, txn) (state[at(key, txn)] == FIRST)
#define firstOf(key) (isFirst(key, 0) -> 0 : (isFirst(key, 1) -> 1 : (isFirst(key, 2) -> 2 : NOBODY)))
#define isTooLate(key, txn, readAt) (minCommit[at(key, txn)] > readAt || outcome[txn] > readAt)

#define hasQueue(key) (last[key] != NOBODY && state[at(key, last[key])] == QUEUED)

hidden byte readKey, readAt, mereLocker;

/* Checks one read against the locks that it meets. The transaction mereLocker does not change the key. */
inline read(key) {
    next = firstOf(key);
    place = NOBODY; /* the lock that the reader judges */
    do
    :: next == NOBODY || isTooLate(key, next, readAt) -> break
#ifdef FAULT_READER_PASSES_QUEUE_WITH_MERE_LOCK
    :: next != NOBODY && next == mereLocker -> break
#endif
    :: else ->
        place = (next == mereLocker -> place : next);
#ifdef FAULT_READER_JUDGES_ONLY_FIRST_LOCK
        break
#else
        next = behind(key, next)
#endif
    od;
    for (other : 0 .. TXNS - 1) {
        if
        :: (place == NOBODY || isCommitted(place)) && other != place && other != mereLocker &&
                isLocked(key, other) && minCommit[at(key, other)] <= readAt ->
            assert(outcome[other] == OPEN || outcome[other] > readAt || (place != NOBODY && outcome[other] < outcome[place]));
            passedAt[other] = (outcome[other] == OPEN -> max(passedAt[other], readAt) : 0)
        :: else
        fi
    }
}

/* Tries every read that is possible now. It does not wait for the tail, so it meets more queues than a real reader. */
inline readAll() {
    for (readKey : 0 .. KEYS - 1) {
        for (mereLocker : 0 .. NOBODY) {
            readAt = 2;
            do
            :: readAt <= oracle + 2 && last[readKey] != NOBODY -> read(readKey); readAt = readAt + 2
            :: else -> break
            od
        }
    };
    skip
}

active proctype readers() {
    d_step { hasQueue(0) || hasQueue(1) -> readAll() }
}
