using Wetware.Core.Multiformats;

namespace Wetware.Client;

/// <summary>A running program.</summary>
/// <param name="Pid">Its number on the node.</param>
/// <param name="Parent">The process that started it; 1 for the node itself.</param>
/// <param name="Cid">The content id of its bytecode.</param>
/// <param name="Arguments">What it was started with.</param>
/// <param name="Began">The time of its start.</param>
public sealed record ProcessInfo(uint Pid, uint Parent, Cid Cid, IReadOnlyList<string> Arguments, DateTimeOffset Began);
