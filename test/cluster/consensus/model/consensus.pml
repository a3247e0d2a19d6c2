/*
 * The rules of docs/internals/consensus.md, for the model checker spin. It looks for errors of design; the explorer
 * looks for those of the code.
 *
 * Bounds: three members, terms 0 to LAST_TERM, and logs of MAX_LENGTH entries. Member 0 begins as the leader of term 0.
 *
 * There are no channels. What a leader has announced stays true of its term, so a member may act on it at any later time,
 * or never. That covers loss, delay, duplicates and reordering. A crash or a timeout only keeps a member from taking a
 * step, because all state of a member that matters is on its disk.
 *
 * Omitted: progress, lost disks, changes of members, purged logs, reads, Java's members, and failed writes.
 *
 * Each of these definitions plants a fault: UNANIMOUS_SHORTCUT, LATE_ANSWER, FOLLOWS_OLDER_LEADER.
 */
#ifndef LAST_TERM
#define LAST_TERM 3
#endif
#ifndef MAX_LENGTH
#define MAX_LENGTH 2
#endif
#define NOBODY 3

typedef Log {
  byte length;
  byte entry[MAX_LENGTH];      /* the term in which each was appended, plus 1; 0 for none */
  byte lastTerm;               /* the last term that it has entered, which may have no entries */
  byte base[LAST_TERM + 1]     /* where each term begins */
};

Log log[3];
byte term[3];                  /* the newest term in which each member has voted or followed */
byte votes[3];                 /* of a candidate: one bit for each voter */
byte match[9];                 /* leader * 3 + member: the length that it has reported in the leader's term, plus 1 */
byte winner[LAST_TERM + 1] = NOBODY;
Log announced[LAST_TERM + 1];  /* the log that the winner of each term offers */
Log committed;
byte commitTerm[MAX_LENGTH];
hidden byte i, u;

#define LEADS(m) (winner[term[m]] == m)
#define IS_QUORUM(bits) (bits == 3 || bits >= 5)
#define IS_AS_GOOD(a, b) (a.lastTerm > b.lastTerm || (a.lastTerm == b.lastTerm && a.length >= b.length))
#define COULD_WIN(m) (IS_AS_GOOD(log[m], log[(m + 1) % 3]) || IS_AS_GOOD(log[m], log[(m + 2) % 3]))
#define REACHED(l, n) ((match[l * 3] > n) + (match[l * 3 + 1] > n) + (match[l * 3 + 2] > n) >= 2)

/* Taking part in a newer term ends a ballot or a tenure. */
inline raise(m, t) {
  if
  :: t > term[m] -> term[m] = t; votes[m] = 0; for (i : 0 .. 2) { match[m * 3 + i] = 0 }
  :: else
  fi
}

/* A position counts for a leader only if the log has entered its term. A canvass of a newer term deposes it instead. */
inline report(m, t) {
  if
  :: log[m].lastTerm == t && term[winner[t]] == t -> match[winner[t] * 3 + m] = log[m].length + 1
  :: else
  fi
}

inline win(c, t) {
  assert(winner[t] == NOBODY);
  for (i : 0 .. MAX_LENGTH - 1) {
    /* Every winner has what was committed in earlier terms. */
    assert(i >= committed.length || commitTerm[i] > t || log[c].entry[i] == committed.entry[i]);
    announced[t].entry[i] = log[c].entry[i]
  }
  for (u : 0 .. t) { announced[t].base[u] = (u <= log[c].lastTerm -> log[c].base[u] : log[c].length) }
  announced[t].length = log[c].length;
  winner[t] = c;
  match[c * 3 + c] = log[c].length + 1
}

inline commit(l, t, n) {
  for (i : 0 .. n - 1) {
    assert(i >= committed.length || log[l].entry[i] == committed.entry[i]);
    for (u : t + 1 .. LAST_TERM) { assert(winner[u] == NOBODY || announced[u].entry[i] == log[l].entry[i]) }
    /* Nor could a member without the entry win a term beyond the bound. */
    for (u : 0 .. 2) { assert(log[u].entry[i] == log[l].entry[i] || !COULD_WIN(u)) }
    commitTerm[i] = (i < committed.length && commitTerm[i] < t -> commitTerm[i] : t);
    committed.entry[i] = log[l].entry[i]
  }
  committed.length = (n > committed.length -> n : committed.length)
}

inline truncate(m, n) {
  for (i : n .. log[m].length - 1) {
    /* No member drops an entry for which it may have been counted. */
    assert(i >= committed.length || log[m].entry[i] != committed.entry[i] || log[m].lastTerm < commitTerm[i]);
    log[m].entry[i] = 0
  }
  log[m].length = n;
  do
  :: log[m].base[log[m].lastTerm] > n -> log[m].base[log[m].lastTerm] = 0; log[m].lastTerm--
  :: else -> break
  od;
  skip
}

/* One step toward the log of the leader of term t. The leader names only the end of the member's last term. */
inline follow(m, t) {
  u = (log[m].lastTerm < t -> announced[t].base[log[m].lastTerm + 1] : announced[t].length);
  if
  :: log[m].length > u -> truncate(m, u)
  :: else ->
    /* Comparing that end is enough to know that the logs are equal so far. */
    for (i : 0 .. log[m].length - 1) { assert(log[m].entry[i] == announced[t].entry[i]) }
    if
    :: log[m].length < u -> log[m].entry[log[m].length] = announced[t].entry[log[m].length]; log[m].length++
    :: log[m].length == u && log[m].lastTerm < t -> log[m].lastTerm++; log[m].base[log[m].lastTerm] = u
    :: else
    fi
  fi
}

/* Keeps the search small: a term that all members have left has no further effect. */
inline forgetLeftTerms() {
  for (u : 0 .. LAST_TERM) {
    if
    :: u < term[0] && u < term[1] && u < term[2] ->
      winner[u] = NOBODY; announced[u].length = 0;
      for (i : 0 .. MAX_LENGTH - 1) { announced[u].entry[i] = 0 }
      for (i : 0 .. LAST_TERM) { announced[u].base[i] = 0 }
    :: else
    fi
  }
}

active proctype cluster() {
  byte m, c, t;
  d_step { winner[0] = 0; match[0] = 1; match[1] = 1; match[2] = 1 }
  do
  :: atomic {
    select (m : 0 .. 2);
    if
    /* Canvass. It only makes a win likely, so here any member may stand, in any later term. */
    :: term[m] < LAST_TERM ->
      t = term[m] + 1;
      do :: t < LAST_TERM -> t++ :: break od; skip;
      d_step { raise(m, t); votes[m] = 1 << m }

    /* Ballot. A member votes once in a term, and never for a worse log. A quorum makes the winner. */
    :: true ->
      select (c : 0 .. 2);
      d_step {
        if
        :: votes[c] != 0 && !LEADS(c) && term[c] > term[m] && IS_AS_GOOD(log[c], log[m]) ->
          raise(m, term[c]); votes[c] = votes[c] | 1 << m
        :: else
        fi
      }
    :: d_step {
        IS_QUORUM(votes[m]) && !LEADS(m) -> win(m, term[m]);
#ifdef UNANIMOUS_SHORTCUT
        /* Commits what a voter has too, before any member has entered the term. */
        for (c : 0 .. 2) {
          if
          :: votes[m] == 7 && c != m && log[m].length > 0 && log[c].length == log[m].length &&
            log[c].entry[log[m].length - 1] == log[m].entry[log[m].length - 1] -> commit(m, term[m], log[m].length)
          :: else
          fi
        }
#endif
        votes[m] = 0
      }

    /* Following: truncation, copying and entering a term. Never for a leader before the last vote. */
    :: true ->
      select (t : 0 .. LAST_TERM);
      d_step {
        if
#ifdef FOLLOWS_OLDER_LEADER
        :: winner[t] != NOBODY && winner[t] != m && t >= log[m].lastTerm && votes[m] == 0 && !LEADS(m) ->
#else
        :: winner[t] != NOBODY && winner[t] != m && t >= term[m] ->
#endif
          raise(m, t); votes[m] = 0; follow(m, t); report(m, t)
        :: else
        fi
      }
#ifdef LATE_ANSWER
    /* Takes the start of the leader's term for its end. */
    :: d_step { log[m].lastTerm == term[m] && winner[term[m]] != NOBODY && !LEADS(m) -> truncate(m, log[m].base[term[m]]) }
#endif

    /* The winner enters its term when a quorum has. Only then does it commit, and append. */
    :: d_step {
        LEADS(m) && log[m].lastTerm < term[m] && REACHED(m, log[m].length) ->
        for (u : 0 .. term[m]) { log[m].base[u] = announced[term[m]].base[u] }
        log[m].lastTerm = term[m]
      }
    :: LEADS(m) && log[m].lastTerm == term[m] ->
      select (c : 1 .. MAX_LENGTH);
      d_step { if :: c <= log[m].length && REACHED(m, c) -> commit(m, term[m], c) :: else fi }
    :: d_step {
        LEADS(m) && log[m].lastTerm == term[m] && log[m].length < MAX_LENGTH ->
        log[m].entry[log[m].length] = term[m] + 1;
        announced[term[m]].entry[log[m].length] = term[m] + 1;
        log[m].length++;
        announced[term[m]].length++;
        report(m, term[m])
      }
    fi;
    d_step { forgetLeftTerms(); m = 0; c = 0; t = 0 }
  }
  od
}
