using Wetware.Core;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Sessions;
using Wetware.Rpc;

namespace Wetware.Host.Services.Anchors;

/// <summary>
/// The registers (anchors) of a node: named slots in a tree that hold data or a capability. Changes are atomic. Invariant: a register other
/// than the root exists exactly while it is referenced, has a value, or has a child. Safe for concurrent use.
/// </summary>
/// <param name="bytesMax">The part of the node's memory budget that the registers may use.</param>
internal sealed class AnchorTree(long bytesMax = long.MaxValue)
{
    private readonly Lock _lock = new();
    private readonly AnchorNode _root = new(string.Empty, null);
    private readonly SharedQuota _count = new(ExceededLimit.Of(Limits.AnchorsMax), "anchors");
    private readonly SharedQuota _bytes = new(ExceededLimit.Of(Limits.AnchorsBytesMax).AtMost(bytesMax / 3 * 2), "bytes in anchors");
    private readonly SharedQuota _nameBytes = new(
        ExceededLimit.Of(Limits.AnchorNamesBytesMax).AtMost(bytesMax / 3),
        "bytes in the paths of anchors"
    );
    private ulong _version;

    /// <summary>The number of registers without the root.</summary>
    public int Count => (int)_count.Total;

    /// <summary>
    /// Returns the register at a path, creating any missing registers on the way and charging them to the account. The caller owns a
    /// reference to the result.
    /// </summary>
    /// <exception cref="RpcException">The tree would become too large or too deep.</exception>
    public AnchorNode Walk(AnchorNode? from, in AnchorPath path, PeerId account = default)
    {
        lock (_lock)
        {
            var node = from ?? _root;
            if (node.Depth + path.Names.Length > Limits.AnchorDepthMax)
            {
                throw new WetwareException(FailureReason.TooLarge, $"anchors are at most {Limits.AnchorDepthMax} deep")
                {
                    Limit = ExceededLimit.Of(Limits.AnchorDepthMax),
                };
            }

            try
            {
                foreach (var name in path.Names)
                {
                    node = node.Children.GetValueOrDefault(name) ?? Add(new AnchorNode(name, node, account));
                }
            }
            catch (WetwareException)
            {
                Prune(node);
                throw;
            }

            node.Holders++;
            Check();
            return node;
        }
    }

    /// <summary>The registers directly below another one, by name. The caller owns a reference to each.</summary>
    public AnchorNode[] Children(AnchorNode node)
    {
        lock (_lock)
        {
            Invariant.Check(node.Holders > 0);
            AnchorNode[] children = [.. node.Children.Values];
            foreach (var child in children)
            {
                child.Holders++;
            }

            return children;
        }
    }

    /// <summary>Adds a reference to a register.</summary>
    public AnchorNode Hold(AnchorNode node)
    {
        lock (_lock)
        {
            Invariant.Check(node.Holders > 0);
            node.Holders++;
            return node;
        }
    }

    /// <summary>Releases a reference to a register.</summary>
    public void Release(AnchorNode node)
    {
        lock (_lock)
        {
            node.Holders--;
            Invariant.Check(node.Holders >= 0);
            Prune(node);
        }
    }

    /// <summary>Returns the value and its version. The caller owns the value's reference.</summary>
    public (Register Value, ulong Version) Load(AnchorNode node)
    {
        lock (_lock)
        {
            return (node.Value.AddRef(), node.Version);
        }
    }

    /// <summary>Stores a value if the register is empty or <c>overwrite</c> is set. Takes ownership of the value if it succeeds.</summary>
    public bool TryStore(AnchorNode node, in Register value, bool overwrite) =>
        TryReplace(node, value, overwrite, static (node, overwrite) => overwrite || node.Value.IsNull);

    /// <summary>Stores a value, takes ownership of it, and returns the previous one.</summary>
    public Register Swap(AnchorNode node, in Register value)
    {
        lock (_lock)
        {
            return Replace(node, value);
        }
    }

    /// <summary>Replaces the value if it equals <c>expected</c>. Takes ownership of the new value if it succeeds.</summary>
    public bool TryExchange(AnchorNode node, in Register expected, in Register value) =>
        TryReplace(node, value, expected, static (node, expected) => node.Value.IsSame(expected));

    /// <summary>Replaces the value if the register still has the given version. Takes ownership of the new value if it succeeds.</summary>
    public bool TryUpdate(AnchorNode node, ulong version, in Register value) =>
        TryReplace(node, value, version, static (node, version) => node.Version == version);

    private bool TryReplace<T>(AnchorNode node, in Register value, T expected, Func<AnchorNode, T, bool> holds)
    {
        Register old;
        lock (_lock)
        {
            if (!holds(node, expected))
            {
                return false;
            }

            old = Replace(node, value);
        }

        old.Dispose();
        return true;
    }

    private AnchorNode Add(AnchorNode node)
    {
        Invariant.Check(node.IsIdle && node.Depth <= Limits.AnchorDepthMax);
        _count.Take(node.Account, 1);
        if (!_nameBytes.TryTake(node.Account, node.NameBytes))
        {
            _count.Return(node.Account, 1);
            throw _nameBytes.Refusal(node.Account, node.NameBytes);
        }

        node.Parent!.Children.Add(node.Name, node);
        return node;
    }

    private void Prune(AnchorNode node)
    {
        for (; node.IsIdle; node = node.Parent!)
        {
            Invariant.Check(node.Parent!.Children.Remove(node.Name));
            _count.Return(node.Account, 1);
            _nameBytes.Return(node.Account, node.NameBytes);
        }

        Check();
    }

    private Register Replace(AnchorNode node, in Register value)
    {
        var old = node.Value;
        _bytes.Return(old.Account, old.Length);
        if (!_bytes.TryTake(value.Account, value.Length))
        {
            var refusal = _bytes.Refusal(value.Account, value.Length);
            _bytes.Take(old.Account, old.Length);
            throw refusal;
        }

        node.Value = value;
        node.Version = ++_version;
        _ = node.Watch?.CancelAsync();
        node.Watch = null;
        if (value.AsProcess is { } process)
        {
            node.Watch = new();
            _ = ClearAtEndAsync(Hold(node), node.Version, process.AddRef(), node.Watch.Token);
        }

        Check();
        return old;
    }

    /// <summary>
    /// Empties a register when the process stored in it has ended or cannot be reached. Owns the references to the register and the
    /// process.
    /// </summary>
    private async Task ClearAtEndAsync(AnchorNode node, ulong version, Protocol.Wire.Process.Client process, CancellationToken replaced)
    {
        // Yield first, because the caller holds the lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await WaitAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        TryUpdate(node, version, default);
        Release(node);

        async Task WaitAsync()
        {
            using var owned = process;
            using var answer = process.Wait(replaced);
            await answer.ConfigureAwait(false);
        }
    }

    private void Check()
    {
        Invariant.Check((Count > 0) == (_root.Children.Count > 0) && (_nameBytes.Total > 0) == (Count > 0));
        // A register with a value is never removed. So a tree without registers holds no bytes of values.
        Invariant.Check(Count > 0 || _bytes.Total == 0);
    }
}
