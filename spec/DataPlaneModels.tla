--------------------------- MODULE DataPlaneModels ---------------------------
\* What the DataPlane*.cfg files need besides the specification: a view that merges equivalent states, and injected bugs.
EXTENDS DataPlane

\* A leadership never resumes, and no coordinator reuses an epoch. So no action reads the responses to one that has ended.
CanBeRead(m) ==
    CASE m.type = "Answer" -> led[m.to][m.seg] = "Led"
      [] m.type \in {"Sealed", "Stored"} -> \E n \in Coordinators : coord[n].on /\ coord[n].epoch = m.epoch
      [] OTHER -> TRUE

LeaderState(n, s) == IF led[n][s] = "Led" THEN <<closed[n][s], durableOf[n][s], heard[n][s]>> ELSE <<>>

\* A sealed end replaces the watermark, and a crash resets both.
Watermark(n, s) == IF sealedEnd[n][s] < 0 THEN committed[n][s] ELSE 0

View ==
    <<history, nodeVars, copyVars, follow, led, coord, ghostVars, budgetVars, {m \in msgs : CanBeRead(m)},
      [n \in Nodes |-> [s \in Segs |-> <<LeaderState(n, s), Watermark(n, s)>>]]>>

-----------------------------------------------------------------------------
OneReplica == 1
Never(n, s) == FALSE
Always(n, meta) == TRUE
UnflushedEnd(n, s) == Len(log[n][s])
NoFences(n) == [s \in Segs |-> 0]
OnlyWhileDown(n, incarnation) == ~up[n]
OnlyAfterRestart(n, incarnation) == Agreed.lives[n] # incarnation

=============================================================================
