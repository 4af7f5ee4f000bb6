/*
 * How three voters elect a leader after their disks have lost entries. README.md has the limits, and `run` the searches.
 *
 * Each d_step is one event. A message is handled at once or never, so there are no channels. An entry is the term that made it.
 * A search defines:
 *   TERMS, ENTRIES   the highest term, and the length of a log (3 at most)
 *   DAMAGES          how many entries can be damaged, on any members
 *   ROLLBACKS        1 if member OLD can start from an older copy of its disk
 *   EVIDENCE         what shows the rollback: nothing (0), the STAMP of the copy, or the MARKS of both other members
 *   WIPES            1 if a member can lose its whole disk
 *   POWER_LOSSES     1 if member OLD can lose power while its vote for itself is not yet on disk
 *   IN_DEBT          1 to start after an earlier rollback, which OLD has not repaired yet
 *   COMMITS          1 to follow the commit index of each member
 *   WITHOUT          a rule to remove
 *   ALLOW            the assumptions to drop
 *   CHECK            the properties
 *   TRACE            1 to print each event, and to keep the members in their places
 */

/* Rules */
#define DEBT_LIMITS_VOTES       1  /* A member that has lost entries votes only for logs that contain them. */
#define DEBT_BARS_CAMPAIGN      2  /* It does not campaign. */
#define DEBT_IS_DURABLE         3  /* It remembers the loss through a restart. */
#define ROLL_CALL_LIMITS_VOTES  4  /* A restarted member votes only for a log that is as up to date as all answers. */
#define ROLL_CALL_BARS_CAMPAIGN 5  /* It campaigns only with such a log. */
#define CANDIDATE_SKIPS_TERMS   6  /* If it campaigns without all answers, the election skips terms. */
#define VOTER_SKIPS_TERMS       7  /* So does an election that it grants a pre-vote. */
#define REPAIR_NEEDS_PROOF      8  /* A copy replaces a damaged entry only with a proof that it is that entry. */
#define EMPTY_DISK_IS_NEW       9  /* A member that has lost its vote never returns under its id. */
#define HEARTBEAT_NEEDS_MATCH   10 /* A heartbeat commits only what an append has matched. */
#define FORK_IS_REFUSED         11 /* A follower ignores a leader that contradicts its committed entries. */
#define ROLL_CALL_NEEDS_TERM    12 /* Only an entry of the leader's term ends the roll call. */
#define ANSWER_HAS_DEBT         13 /* A member answers a roll call with the entries that it has lost. */
#define ROLL_CALL_WAITS         14 /* The roll call waits for all answers, until it times out. */
#define DEBT_NEEDS_TERM         15 /* Only an entry of the reporting leader's term, or of a later one, ends a reported debt. */
#define OWN_VOTE_IS_DURABLE     16 /* A candidate leads only once its own vote is on disk. */
#define SUSPECT_WAITS           17 /* With evidence of a rollback, the roll call has no timeout. */
#define SUSPICION_IS_DURABLE    18 /* The member remembers the evidence through a restart. */
#define VOTES_CARRY_MARKS       19 /* Votes and their requests carry the mark too, because the roll call may have ended. */
#define rule(which) (WITHOUT != which)

#define STAMP 1
#define MARKS 2

/* Assumptions about a rollback, named by what they exclude */
#define SILENT_HOLDER 1 /* The roll call of the old copy times out before any leader has told it what it lacks. */
#define FROZEN_MEMBER 2 /* A candidate or a deposed leader outlasts the rollback. */
#define allowed(which) ((ALLOW) & which)

/* Properties */
#define ONE_LEADER   1  /* No term has two leaders. */
#define NO_LOSS      2  /* An acknowledged entry is in the log of each later leader, and no other is acknowledged at its index. */
#define SAME_ENTRY   4  /* A repair restores the entry that the member had. */
#define TRUE_COMMIT  8  /* A member commits only acknowledged entries. */
#define KEPT_COMMIT  16 /* No leader overwrites what a member has committed. */

#define MEMBERS 3
#define OLD     0 /* The members are alike, so it does not matter which one is rolled back. */

/* A vote or the history names only OLD, which can ask twice in a term. So the others can change places. */
#define OTHER  1
#define NOBODY 2
#define name(m) ((ROLLBACKS || POWER_LOSSES) && m == OLD -> OLD : OTHER)

mtype = { FOLLOWER, CANDIDATE, LEADER, GONE }

/* What is left of a stored entry */
#define INTACT  0
#define HEADER  1 /* its index and term */
#define NOTHING 2

/* How a member has learned of a debt. It can have one of each kind. */
#define DAMAGED  0 /* It has found damaged entries. */
#define REPORTED 1 /* A leader has told it what it once acknowledged. */

typedef Disk {
    byte term;
    byte vote = NOBODY;
    byte log[4];    /* From index 1. A damaged entry keeps its term here for SAME_ENTRY; the rules ask knows() first. */
    byte left[4];
    byte stored;    /* the last index, with damaged entries */
    byte last;      /* the last index before the first damaged entry: the log that Raft sees */
    byte commit;
    byte debtTerm[2]; /* the member's term when it noticed the loss */
    byte debtIndex[2] /* the last lost index; 0 without a debt */
}

Disk disk[MEMBERS];
mtype role[MEMBERS] = FOLLOWER;
byte matchOfOld[MEMBERS]; /* On a leader: the last index that OLD has acknowledged to it. */

/* The roll call of OLD. That of a member with a current disk only forbids votes, so the model leaves it out. */
bool isAsking;
bool hasTimedOut;
bool isSuspect;
bool hasAnswered[MEMBERS];
byte answerTerm[MEMBERS];
byte answerIndex[MEMBERS];

/* Faults */
Disk copy;
bool hasCopy;
bool isUninformed; /* OLD is rolled back, and has neither led nor learned from a leader what it lacks. */
byte damages;
byte rollbacks;
byte wipes;
byte powerLosses;
byte voteBefore; /* The vote of OLD in the term before its campaign, which a power loss brings back. */

/* History, which no member can read */
byte highestTerm;
byte leaderOf[TERMS + 1] = NOBODY;
byte acknowledged[4];
byte acknowledgedIn[4];

/*
 * These are no part of a state: scratch values of one event, and the goals that have been printed. The breadth-first search for a trace
 * cannot hide variables, so there each event resets them.
 */
#if TRACE
#define hidden
#endif
hidden byte i, j, k, found;
hidden byte one_leader, no_loss, same_entry, true_commit, kept_commit;
hidden int printed;
hidden Disk spare;

#define lastTerm(m)   disk[m].log[disk[m].last]
#define isAtOrAfter(t, index, otherTerm, otherIndex) (t > otherTerm || (t == otherTerm && index >= otherIndex))
#define endsAtOrAfter(m, t, index) isAtOrAfter(lastTerm(m), disk[m].last, t, index)
#define agree(a, b, index) (index <= disk[a].last && index <= disk[b].last && disk[a].log[index] == disk[b].log[index])
#define knows(m, index)    (index <= disk[m].stored && disk[m].left[index] != NOTHING)
#define hasIntact(m, index) (index <= disk[m].stored && disk[m].left[index] == INTACT)
#define isUp(m)       (role[m] != GONE)
#define owes(m)       (disk[m].debtIndex[DAMAGED] > 0 || disk[m].debtIndex[REPORTED] > 0)

/*
 * Members 0 and 1 acknowledge entry 1, and it is damaged on 0. Without the debt, 0 votes for the empty log of 2, or 2 for that of 0.
 */
#define holds(candidate, voter, kind) endsAtOrAfter(candidate, disk[voter].debtTerm[kind], disk[voter].debtIndex[kind])
#define debtAllows(voter, candidate) (holds(candidate, voter, DAMAGED) && holds(candidate, voter, REPORTED))

/*
 * Members 0 and 1 acknowledge entry 1, and 0 is rolled back. Nothing on its disk shows the loss. Only the answer of 1 keeps it from
 * electing 2.
 */
#define hasAllAnswers (hasAnswered[1] && hasAnswered[2])
#define showsMark (EVIDENCE == MARKS && isUninformed)
#define hasEvidence (rule(SUSPECT_WAITS) && (isSuspect || (showsMark && rule(VOTES_CARRY_MARKS))))
#define rollCallAllows(voter, candidate) \
    (voter != OLD || !isAsking || ((hasAllAnswers || (hasTimedOut && !hasEvidence) || !rule(ROLL_CALL_WAITS)) \
        && endsAtOrAfter(candidate, answerTerm[1], answerIndex[1]) && endsAtOrAfter(candidate, answerTerm[2], answerIndex[2])))

/*
 * Member 0 elects 1 in term 1, and is rolled back to term 0. While 1 is silent, 0 and 2 would elect a second leader of term 1.
 */
#define mayLackVotes(m) (m == OLD && isAsking && !hasAllAnswers)
#define skips(candidate, voter) \
    ((rule(CANDIDATE_SKIPS_TERMS) && mayLackVotes(candidate)) || (rule(VOTER_SKIPS_TERMS) && mayLackVotes(voter)))

#define isFree(voter, candidate) (disk[voter].vote == NOBODY || (disk[voter].vote == OLD && candidate == OLD))
#define wouldVote(voter, candidate, t) \
    (isUp(voter) \
        && (t > disk[voter].term || (t == disk[voter].term && isFree(voter, candidate))) \
        && endsAtOrAfter(candidate, lastTerm(voter), disk[voter].last) \
        && (!rule(DEBT_LIMITS_VOTES) || debtAllows(voter, candidate)) \
        && (!rule(ROLL_CALL_LIMITS_VOTES) || rollCallAllows(voter, candidate)))

#define mayCampaign(m) \
    (isUp(m) && (!rule(DEBT_BARS_CAMPAIGN) || !owes(m)) && (!rule(ROLL_CALL_BARS_CAMPAIGN) || rollCallAllows(m, m)))

/* The name of the variable appears in the verifier's message. */
#define check(property, variable, condition) variable = !((CHECK) & property) || (condition); assert(variable)

/* Prints once that the search has reached a situation. */
#define goal(number, text, condition) \
    if \
    :: !TRACE && (condition) && !(printed & (1 << number)) -> printed = printed | (1 << number); printf(text) \
    :: else \
    fi

inline stepDown(m) {
    role[m] = FOLLOWER;
    matchOfOld[m] = 0
}

inline enterTerm(m, newTerm) {
    if
    :: newTerm > disk[m].term -> disk[m].term = newTerm; disk[m].vote = NOBODY; stepDown(m)
    :: else
    fi
}

inline forgetAnswers() {
    for (k : 1 .. 2) {
        hasAnswered[k] = false;
        answerTerm[k] = 0;
        answerIndex[k] = 0
    }
}

inline setRollCall(m, isOpen) {
    if
    :: m == OLD -> isAsking = isOpen; isSuspect = isSuspect && isOpen; hasTimedOut = false; forgetAnswers()
    :: else
    fi
}

inline inform(m) {
    isUninformed = isUninformed && m != OLD
}

/* Further damage adds to the debt. The report of a later leader replaces that of an earlier one, even with a lower index. */
inline owe(m, kind, index) {
    if
    :: index > disk[m].debtIndex[kind] || (kind == REPORTED && disk[m].term > disk[m].debtTerm[kind]) -> disk[m].debtIndex[kind] = index
    :: else
    fi;
    disk[m].debtTerm[kind] = disk[m].term
}

inline clearDebt(what, kind) {
    what.debtTerm[kind] = 0;
    what.debtIndex[kind] = 0
}

inline assign(to, from) {
    to.term = from.term;
    to.vote = from.vote;
    for (k : 1 .. ENTRIES) {
        to.log[k] = from.log[k];
        to.left[k] = from.left[k]
    }
    to.stored = from.stored;
    to.last = from.last;
    to.commit = from.commit;
    for (k : DAMAGED .. REPORTED) {
        to.debtTerm[k] = from.debtTerm[k];
        to.debtIndex[k] = from.debtIndex[k]
    }
    skip
}

inline truncate(what, index) {
    for (k : index + 1 .. ENTRIES) {
        what.log[k] = 0;
        what.left[k] = INTACT
    }
    what.stored = index;
    what.last = index
}

inline erase(what) {
    truncate(what, 0);
    what.term = 0;
    what.vote = NOBODY;
    what.commit = 0;
    clearDebt(what, DAMAGED);
    clearDebt(what, REPORTED)
}

/* ---- Elections ---- */

/* A random skip is taken to reach a term above all that have been used. */
#define nextTerm(candidate, voter) (skips(candidate, voter) -> highestTerm + 1 : disk[candidate].term + 1)

inline campaign(candidate, voter) {
    i = nextTerm(candidate, voter);
    goal(0, "reached: skip\n", i > disk[candidate].term + 1);
    voteBefore = (POWER_LOSSES && candidate == OLD -> disk[OLD].vote : voteBefore);
    enterTerm(candidate, i);
    disk[candidate].vote = name(candidate);
    role[candidate] = CANDIDATE;
    highestTerm = (i > highestTerm -> i : highestTerm)
}

inline checkLeader(m) {
    for (k : 1 .. ENTRIES) {
        check(NO_LOSS, no_loss,
            acknowledged[k] == 0 || acknowledgedIn[k] >= disk[m].term || (k <= disk[m].last && disk[m].log[k] == acknowledged[k]))
    }
}

inline propose(m) {
    i = disk[m].last + 1;
    truncate(disk[m], i);
    disk[m].log[i] = disk[m].term;
    disk[m].left[i] = INTACT
}

/* A leader starts with an entry of its term. One whose log is full is checked, and goes no further. */
inline lead(m) {
    check(ONE_LEADER, one_leader, leaderOf[disk[m].term] == NOBODY);
    checkLeader(m);
    if
    :: disk[m].last < ENTRIES ->
        role[m] = LEADER;
        leaderOf[disk[m].term] = name(m);
        setRollCall(m, false);
        inform(m);
        propose(m)
    :: else -> stepDown(m)
    fi
}

/* The candidate and one voter are a majority. */
inline grantVote(voter, candidate) {
    goal(1, "reached: vote-in-debt\n", owes(voter));
    goal(2, "reached: vote-after-roll-call\n", voter == OLD && isUninformed && hasAllAnswers && acknowledged[1] > 0 && disk[OLD].last == 0);
    enterTerm(voter, disk[candidate].term);
    disk[voter].vote = name(candidate);
    lead(candidate)
}

/* ---- Replication ---- */

#define follows(follower, leader) (role[leader] == LEADER && isUp(follower) && disk[follower].term <= disk[leader].term)
#define hasLost(follower, leader) (follower == OLD && !agree(leader, OLD, matchOfOld[leader]))
#define forksAt(follower, leader, index) \
    (index <= disk[follower].commit && index <= disk[follower].last && index <= disk[leader].last && !agree(leader, follower, index))
#define forks(follower, leader) (forksAt(follower, leader, 1) || forksAt(follower, leader, 2) || forksAt(follower, leader, 3))

/* An append brings the follower's log up to an index. The leader does not go back further than the logs differ. */
#define mayAppend(leader, follower, index) \
    (follows(follower, leader) && index <= disk[leader].last && (index == ENTRIES || !agree(leader, follower, (index + 1) % 4)) \
        && !(rule(FORK_IS_REFUSED) && forks(follower, leader)))

/* Each message of a leader tells the follower what it has acknowledged to that leader. */
inline hear(follower, leader) {
    enterTerm(follower, disk[leader].term);
    stepDown(follower);
    if
    :: hasLost(follower, leader) -> owe(follower, REPORTED, matchOfOld[leader]); inform(follower)
    :: else
    fi
}

inline learnCommit(follower, leader, index) {
    j = (disk[leader].commit < index -> disk[leader].commit : index);
    for (k : disk[follower].commit + 1 .. j) {
        check(TRUE_COMMIT, true_commit, disk[follower].log[k] == acknowledged[k]);
        goal(3, "reached: commit-on-follower\n", true);
        disk[follower].commit = k
    }
}

inline heartbeat(leader, follower) {
    hear(follower, leader);
    if
    :: follower == OLD && matchOfOld[leader] <= disk[OLD].last && (!rule(HEARTBEAT_NEEDS_MATCH) || !hasLost(follower, leader)) ->
        learnCommit(follower, leader, matchOfOld[leader])
    :: else
    fi
}

/* The leader and one follower are a majority. */
inline acknowledge(leader, index) {
    goal(4, "reached: commit-after-all-faults\n",
        damages + rollbacks + wipes == DAMAGES + ROLLBACKS + WIPES && acknowledged[index] == 0 && acknowledged[1] > 0
            && acknowledgedIn[1] < disk[leader].term);
    for (k : 1 .. index) {
        check(NO_LOSS, no_loss, acknowledged[k] == 0 || acknowledged[k] == disk[leader].log[k]);
        acknowledgedIn[k] = (acknowledged[k] == 0 || disk[leader].term < acknowledgedIn[k] -> disk[leader].term : acknowledgedIn[k]);
        acknowledged[k] = disk[leader].log[k]
    }
    disk[leader].commit = (COMMITS && index > disk[leader].commit -> index : disk[leader].commit);
    for (j : 0 .. MEMBERS - 1) {
        if
        :: role[j] == LEADER -> checkLeader(j)
        :: else
        fi
    }
}

#define paysDamage(m, t, index) (index >= disk[m].debtIndex[DAMAGED] || t > disk[m].debtTerm[DAMAGED])

/*
 * Member 0 owes index 2 of term 1. The leader of term 2 resends entry 1, which 0 loses again, and so reports index 1. If entry 1 alone
 * ended that debt, 0 would have forgotten entry 2.
 */
#define paysReport(m, t, index) \
    (isAtOrAfter(t, index, disk[m].debtTerm[REPORTED], disk[m].debtIndex[REPORTED]) \
        || (!rule(DEBT_NEEDS_TERM) && index >= disk[m].debtIndex[REPORTED]))

inline append(leader, follower, index, isAnswered) {
    hear(follower, leader);
    if
    :: !agree(leader, follower, index) ->
        check(KEPT_COMMIT, kept_commit, !forks(follower, leader));
        truncate(disk[follower], index);
        for (k : 1 .. index) {
            disk[follower].log[k] = disk[leader].log[k];
            disk[follower].left[k] = INTACT
        }
    :: else
    fi;
    if
    :: disk[follower].debtIndex[DAMAGED] > 0 && paysDamage(follower, disk[leader].log[index], index) ->
        goal(5, "reached: repair-by-leader\n", true);
        clearDebt(disk[follower], DAMAGED);
        /* An entry of a later leader, or the last lost one, has replaced whatever was damaged. */
        truncate(disk[follower], disk[follower].last)
    :: else
    fi;
    if
    :: disk[follower].debtIndex[REPORTED] > 0 && paysReport(follower, disk[leader].log[index], index) ->
        goal(5, "reached: repair-by-leader\n", true);
        clearDebt(disk[follower], REPORTED)
    :: else
    fi;
    if
    :: disk[leader].log[index] == disk[leader].term || !rule(ROLL_CALL_NEEDS_TERM) ->
        setRollCall(follower, false);
        inform(follower)
    :: else
    fi;
    learnCommit(follower, leader, index);
    if
    :: isAnswered && name(follower) == OLD && index > matchOfOld[leader] -> matchOfOld[leader] = index
    :: else
    fi;
    if
    :: isAnswered && disk[leader].log[index] == disk[leader].term -> acknowledge(leader, index)
    :: else
    fi
}

/* ---- Damage, and repair without a leader ---- */

inline findLast(m) {
    disk[m].last = 0;
    do
    :: disk[m].last < disk[m].stored && disk[m].left[disk[m].last + 1] == INTACT -> disk[m].last++
    :: else -> break
    od;
    skip
}

/* The member restarts, and finds the damage. */
inline damage(m, index, rest) {
    damages++;
    stepDown(m);
    disk[m].left[index] = rest;
    findLast(m);
    owe(m, DAMAGED, disk[m].stored)
}

/* Sets `found` to a proof that the damaged entry of m has the term of the copy, or to 0. */
inline prove(m, index, copyTerm) {
    found = 0;
    for (j : 0 .. MEMBERS - 1) {
        if
        :: j != m && knows(j, index) && disk[j].log[index] == copyTerm ->
            found = (found == 0 && disk[m].commit >= index && disk[j].commit >= index -> 4 : found);
            for (k : index + 1 .. ENTRIES) {
                found = (knows(m, k) && knows(j, k) && disk[m].log[k] == disk[j].log[k] -> 3 : found)
            }
        :: else
        fi
    }
    for (k : index + 1 .. ENTRIES) {
        found = (knows(m, k) && disk[m].log[k] == copyTerm -> 2 : found)
    }
    found = (knows(m, index) && disk[m].log[index] == copyTerm -> 1 : found)
}

/*
 * Member 2 has entry 1 of term 1. The leader of term 2 has replaced it on 0 and 1, and acknowledged its own. If 0 takes the copy of 2 for
 * its damaged entry, it owes nothing, and elects 2.
 */
inline repair(m, source, index) {
    prove(m, index, disk[source].log[index]);
    if
    :: found > 0 || !rule(REPAIR_NEEDS_PROOF) ->
        check(SAME_ENTRY, same_entry, disk[m].log[index] == disk[source].log[index]);
        goal(6, "reached: proof-by-header\n", found == 1);
        goal(7, "reached: proof-by-later-entry\n", found == 2);
        goal(8, "reached: proof-by-other-log\n", found == 3);
        goal(9, "reached: proof-by-commit\n", found == 4);
        goal(10, "reached: repair-of-majority\n", owes(source) && acknowledged[index] > 0);
        disk[m].log[index] = disk[source].log[index];
        disk[m].left[index] = INTACT;
        findLast(m);
        if
        :: disk[m].last >= disk[m].debtIndex[DAMAGED] -> clearDebt(disk[m], DAMAGED)
        :: else
        fi
    :: else
    fi
}

/* ---- Restarts and rollbacks ---- */

inline restart(m) {
    stepDown(m);
    setRollCall(m, ROLLBACKS);
    isSuspect = isSuspect && (m != OLD || rule(SUSPICION_IS_DURABLE));
    if
    :: !rule(DEBT_IS_DURABLE) && disk[m].last == disk[m].stored -> clearDebt(disk[m], DAMAGED); clearDebt(disk[m], REPORTED)
    :: else
    fi
}

inline timeOut() {
    hasTimedOut = true;
    forgetAnswers()
}

inline answer(m) {
    hasAnswered[m] = true;
    isSuspect = isSuspect || showsMark;
    /* Only OLD has reported debts, and it does not answer itself. */
    answerTerm[m] = (owes(m) && rule(ANSWER_HAS_DEBT) -> disk[m].debtTerm[DAMAGED] : lastTerm(m));
    answerIndex[m] = (owes(m) && rule(ANSWER_HAS_DEBT) -> disk[m].debtIndex[DAMAGED] : disk[m].last)
}

inline wipe(m) {
    wipes++;
    erase(disk[m]);
    stepDown(m);
    role[m] = (rule(EMPTY_DISK_IS_NEW) -> GONE : FOLLOWER)
}

/*
 * Member 0 wins term 1, sends its entry to 2, and loses power before its disk has the term. It asks 1 for the same vote again, and leads
 * term 1 a second time. A leader that has committed an entry has synced its term.
 */
#define hasUnsyncedVote (role[OLD] == CANDIDATE || (!rule(OWN_VOTE_IS_DURABLE) && role[OLD] == LEADER && acknowledged[1] == 0))

inline losePower() {
    goal(11, "reached: vote-lost\n", true);
    powerLosses++;
    do
    :: disk[OLD].last > 0 && lastTerm(OLD) == disk[OLD].term -> j = disk[OLD].last - 1; truncate(disk[OLD], j)
    :: else -> break
    od;
    disk[OLD].term--;
    disk[OLD].vote = voteBefore;
    stepDown(OLD)
}

/* Member 1 leads term 1, and has committed two entries with OLD. OLD was then rolled back to before them, and 1 has told it so. */
inline startInDebt() {
    for (i : 0 .. 1) {
        disk[i].term = 1;
        disk[i].vote = OTHER;
        disk[1].log[i + 1] = 1;
        acknowledged[i + 1] = 1;
        acknowledgedIn[i + 1] = 1
    }
    disk[1].stored = 2;
    disk[1].last = 2;
    role[1] = LEADER;
    leaderOf[1] = OTHER;
    highestTerm = 1;
    matchOfOld[1] = 2;
    owe(OLD, REPORTED, 2);
    setRollCall(OLD, true)
}

inline takeCopy() {
    assign(copy, disk[OLD]);
    hasCopy = true
}

#define isDeposed(m) (disk[(m + 1) % MEMBERS].term > disk[m].term && disk[(m + 2) % MEMBERS].term > disk[m].term)

inline rollBack() {
    /* A rollback takes longer than an election timeout. That ends each candidacy, and the rule of a leader without a majority. */
    for (i : 1 .. 2) {
        if
        :: !allowed(FROZEN_MEMBER) && isUp(i) && (role[i] != LEADER || isDeposed(i)) -> stepDown(i)
        :: else
        fi
    }
    rollbacks++;
    assign(disk[OLD], copy);
    erase(copy);
    hasCopy = false;
    isUninformed = true;
    isSuspect = (EVIDENCE == STAMP);
    stepDown(OLD);
    setRollCall(OLD, true);

    /* If OLD has led a term, and no disk has an entry of it any more, nothing can tell that from a term without a leader. */
    for (i : 1 .. TERMS) {
        found = false;
        for (j : 0 .. MEMBERS - 1) {
            for (k : 1 .. ENTRIES) {
                found = found || disk[j].log[k] == i
            }
        }
        leaderOf[i] = (leaderOf[i] == OLD && !found -> NOBODY : leaderOf[i])
    }
    skip
}

/* ---- Symmetry ---- */

inline swap(x, y) {
    i = x;
    x = y;
    y = i
}

#define rank(m) \
    (((((((disk[m].term * 8 + role[m]) * 4 + disk[m].stored) * 4 + disk[m].last) * 4 + disk[m].debtIndex[DAMAGED]) * 4 \
        + disk[m].commit) * 8 + disk[m].log[1]) * 8 + disk[m].log[2])

inline order(p, q) {
    if
    :: name(p) == name(q) && rank(p) < rank(q) ->
        assign(spare, disk[p]);
        assign(disk[p], disk[q]);
        assign(disk[q], spare);
        swap(role[p], role[q]);
        swap(matchOfOld[p], matchOfOld[q]);
        swap(hasAnswered[p], hasAnswered[q]);
        swap(answerTerm[p], answerTerm[q]);
        swap(answerIndex[p], answerIndex[q])
    :: else
    fi
}

/* States that differ only in the order of the members have the same future, so each event ends by sorting them. */
inline sort() {
    order(0, 1);
    order(1, 2);
    order(0, 1);
    skip
}

/* ---- Events ---- */

#if TRACE
inline printDisks() {
    printf(" with a=%d b=%d n=%d\n", a, b, n);
    for (k : 0 .. MEMBERS - 1) {
        printf("    %d: term %d, %e, log %d %d %d up to %d, damaged %d/%d, reported %d/%d\n", k, disk[k].term, role[k],
            disk[k].log[1], disk[k].log[2], disk[k].log[3], disk[k].last,
            disk[k].debtTerm[DAMAGED], disk[k].debtIndex[DAMAGED], disk[k].debtTerm[REPORTED], disk[k].debtIndex[REPORTED])
    }
    i = 0; j = 0; k = 0; found = 0;
    one_leader = 0; no_loss = 0; same_entry = 0; true_commit = 0; kept_commit = 0
}
#define event(condition, action) d_step { condition -> printf(#action); action; printDisks() }
#else
#define event(condition, action) d_step { condition -> action; sort() }
#endif

/* The choice of the members and of the index belongs to the event, and is no state of its own. */
active proctype Cluster() {
    byte a, b, n;
    if
    :: event(IN_DEBT, startInDebt())
    :: !IN_DEBT
    fi;
    do
    :: atomic {
        select (a : 0 .. 2);
        if
        :: event(role[a] == LEADER && disk[a].last < ENTRIES, propose(a))
        :: event(isUp(a) && (owes(a) || (a == OLD && rollbacks > 0)), restart(a))
        :: event(wipes < WIPES, wipe(a))
        :: event(a == OLD && powerLosses < POWER_LOSSES && hasUnsyncedVote, losePower())
        :: event(a == OLD && rollbacks < ROLLBACKS && !hasCopy, takeCopy())
        :: event(a == OLD && hasCopy, rollBack())
        :: event(a == OLD && isAsking && (allowed(SILENT_HOLDER) || !isUninformed), timeOut())
        :: damages < DAMAGES ->
            select (n : 1 .. ENTRIES);
            if
            :: event(hasIntact(a, n), damage(a, n, HEADER))
            :: event(hasIntact(a, n), damage(a, n, NOTHING))
            :: else
            fi
        :: if
            :: b = (a + 1) % MEMBERS
            :: b = (a + 2) % MEMBERS
            fi;
            if
            :: event(mayCampaign(a) && wouldVote(b, a, disk[a].term + 1) && nextTerm(a, b) <= TERMS, campaign(a, b))
            :: event(role[a] == CANDIDATE && wouldVote(b, a, disk[a].term), grantVote(b, a))
            :: event(isUp(b) && disk[a].term > disk[b].term, enterTerm(b, disk[a].term))
            :: event(a == OLD && isAsking && isUp(b), answer(b))
            :: event(follows(b, a), heartbeat(a, b))
            :: follows(b, a) || disk[a].last < disk[a].stored ->
                select (n : 0 .. ENTRIES);
                if
                :: event(mayAppend(a, b, n), append(a, b, n, true))
                :: event(mayAppend(a, b, n) && name(b) == OLD, append(a, b, n, false))
                :: event(disk[a].left[n] != INTACT && hasIntact(b, n), repair(a, b, n))
                :: else
                fi
            :: else
            fi
        fi;
        a = 0;
        b = 0;
        n = 0
    }
    od
}
