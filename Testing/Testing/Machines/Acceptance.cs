using Wetware.Protocol.Machines;

namespace Wetware.Testing.Machines;

/// <summary>Notices a machine that refuses all its commands or all its queries, which fits most models and checks nothing.</summary>
internal sealed class Acceptance
{
    /// <summary>The first refusal of queries and of commands; null once one was accepted.</summary>
    private readonly Dictionary<bool, string?> _refusals = [];

    /// <summary>What was refused throughout, with an example; null if nothing was.</summary>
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
