using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Linearizability;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// Clients of a map of numbers. With one key, it is a register. Commands have no command session, which would recognize a retry, so a
/// command with an unknown outcome is not repeated.
/// </summary>
internal sealed class MapWorkload(IScript<MapCall<string, string>> script) : IWorkload
{
    private readonly Testimony<object?, MapCall<string, string>, object?> _testimony = new(Model.Map<string, string>(missing: ""));

    public bool HasSessions => false;

    public long Answered => _testimony.Answered;

    public bool IsDone => script.IsDone;

    public CheckResult Search() => _testimony.Search();

    /// <summary>Generates reads, writes of unique values, and swaps that may succeed.</summary>
    public static EndlessScript<MapCall<string, string>> Endless(ulong seed, int keys)
    {
        var random = new Prng(seed);
        var written = 0L;
        return new(() =>
        {
            var key = ((char)('a' + (int)random.Below((ulong)keys))).ToString();
            return random.Below(10) switch
            {
                < 4 => MapCall<string, string>.Get(key),
                < 8 => MapCall<string, string>.Put(key, MapMachine.Text(++written)),
                _ => MapCall<string, string>.CompareAndSwap(
                    key,
                    MapMachine.Text(Math.Max(0, written - (long)random.Below(4))),
                    MapMachine.Text(++written)
                ),
            };
        });
    }

    public IReplicatedState NewMachine() => new MapMachine();

    public bool TryBegin(int client, out ClientRequest request)
    {
        request = default;
        if (!script.TryNext(client, out var call))
        {
            return false;
        }

        var id = _testimony.Invoke(client, call);
        request = new((ulong)id + 1, MapMachine.Encode(call), IsQuery: call.Verb == Verb.Read);
        return true;
    }

    public void Applied(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        if (!_testimony.Place((int)number - 1, index))
        {
            throw new SimulationFailure($"'{_testimony[(int)number - 1]}' is applied again at {index}");
        }
    }

    public void Answer(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        var id = (int)number - 1;
        if (!_testimony.Place(id, index))
        {
            throw new SimulationFailure($"'{_testimony[id]}' was applied elsewhere, but is said to stand at {index}");
        }

        _testimony.Return(id, MapMachine.Decode(_testimony[id], reply));
    }

    public void Abandon(ulong number)
    {
        // The operation stays in the history with an unknown outcome.
    }

    public void End() => script.End();

    public string? Check() => _testimony.Check();
}
