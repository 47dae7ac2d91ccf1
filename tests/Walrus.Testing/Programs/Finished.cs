namespace Walrus.Testing.Programs;

/// <summary>The exit code and the output of a program.</summary>
public sealed record Finished(int ExitCode, string Output, string Errors);
