using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Fuzz.Rpc;

/// <summary>
/// The simulated connections (lines) between the RPC endpoints (vats) of a model, one for each pair. Messages move only when the test moves
/// them.
/// </summary>
internal sealed class ModelNetwork : IDisposable
{
    private readonly List<SimulatedTransport> _lines = [];
    private readonly List<RpcConnection> _connections = [];

    /// <summary>Joins two vats.</summary>
    /// <param name="one">The first.</param>
    /// <param name="other">The second.</param>
    /// <param name="bootstrap">Creates the bootstrap object of each end.</param>
    public void Join(ModelVat one, ModelVat other, Func<Capability> bootstrap)
    {
        var (left, right) = SimulatedTransport.Pair();
        Start(one, left, bootstrap);
        Start(other, right, bootstrap);
    }

    /// <summary>Returns a random direction of a random line.</summary>
    public SimulatedTransport AnyLine(ref Prng prng) => _lines[(int)prng.Below((ulong)_lines.Count)];

    /// <summary>The vat that receives the messages of a line.</summary>
    public static ModelVat Receiver(SimulatedTransport line) => (ModelVat)line.Other.Tag!;

    /// <summary>Moves all waiting messages, and those that are sent meanwhile on the remaining lines; false if there are none.</summary>
    /// <param name="arriving">Called with the receiving vat before each delivery.</param>
    public bool TryMoveAll(Action<ModelVat> arriving)
    {
        var moved = false;
        foreach (var line in _lines)
        {
            while (line.HasSent)
            {
                arriving(Receiver(line));
                line.Move();
                moved = true;
            }
        }

        return moved;
    }

    /// <summary>Checks that no deferred write was forgotten.</summary>
    public void CheckWritten() => Invariant.Check(!_lines.Exists(static line => line.HasUnwritten), "a message waits for no write");

    /// <summary>
    /// Checks that every connection is idle. All vats have dropped their references by then, so anything that remains is a leak.
    /// </summary>
    public void CheckIdle()
    {
        foreach (var connection in _connections)
        {
            Invariant.Check(connection.IsIdle, connection.Describe());
        }
    }

    public void Dispose() => _connections.ForEach(static connection => connection.Dispose());

    private void Start(ModelVat vat, SimulatedTransport line, Func<Capability> bootstrap)
    {
        using var offered = bootstrap();
        var connection = RpcConnection.Start(line, RpcOptions.Inline with { Bootstrap = offered, SilenceMax = null });
        line.Tag = vat;
        _lines.Add(line);
        _connections.Add(connection);
        vat.Connections.Add(connection);
    }
}
