namespace Wetware.Linearizability.Scheduling;

/// <summary>A call such as <c>Debug.Assert</c> or <c>Environment.FailFast</c> would have ended the process.</summary>
internal sealed class DebugAssertException(string? message)
    : Exception(string.IsNullOrEmpty(message) ? "the process would have ended" : message);
