---------------------------- MODULE CursorModels ----------------------------
\* The bugs that the Cursor*.cfg files inject.
EXTENDS Cursor

InAnySegment(move) == TRUE
RememberedPosition(n) == owner[n].position

=============================================================================
