using Wetware.Protocol.Machines;

namespace Wetware.Testing.Machines;

/// <summary>
/// Detects a state machine that rejects all its commands or all its queries. Such a run would satisfy most models, but check nothing.
/// </summary>
internal sealed class Acceptance
{
    /// <summary>
    /// The first rejection of a query (key true) and of a command (key false); null once a call of that kind was accepted.
    /// </summary>
    private readonly Dictionary<bool, string?> _refusals = [];

    /// <summary>Says whether all commands or all queries were rejected, with an example; null if neither.</summary>
    public string? Problem
    {
        get
        {
            var refused = _refusals.Where(static kind => kind.Value is not null).ToArray();
            if (refused is not [var (isQuery, example), ..])
            {
                return null;
            }

            var kind = isQuery ? "query" : "command";
            return $"the machine rejected every {(refused.Length == _refusals.Count ? "call" : kind)}, so nothing was checked: {example}";
        }
    }

    public void Add(bool isQuery, MachineStatus status, Func<string> describe)
    {
        if (status == MachineStatus.Ok || !_refusals.ContainsKey(isQuery))
        {
            _refusals[isQuery] = status == MachineStatus.Ok ? null : describe();
        }
    }
}
