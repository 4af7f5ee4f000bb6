namespace Wetware.Testing.Deterministic.Os;

/// <summary>A run does not end, or a cluster does not recover.</summary>
internal sealed class HangException(string message) : Exception(message);
