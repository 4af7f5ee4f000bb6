using System.Runtime.InteropServices;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// The capabilities in one call's results that were requested before the results arrived (promise pipelining). There is one hook (call
/// target) per path, so that calls through the same path keep their order. Not safe for concurrent use: the call that owns this struct
/// guards it with its lock.
/// </summary>
internal struct Pipelined
{
    private List<Entry>? _entries;

    /// <summary>The number of pipelined capabilities.</summary>
    public readonly int Count => _entries?.Count ?? 0;

    /// <summary>The capability at a path, if it was requested before. Borrowed.</summary>
    public readonly Capability? Find(PipelinePath path)
    {
        foreach (ref readonly var entry in CollectionsMarshal.AsSpan(_entries))
        {
            if (entry.Path.Matches(path))
            {
                return entry.Capability;
            }
        }

        return null;
    }

    /// <summary>Keeps the capability at a path until <see cref="TakeAll"/>.</summary>
    public void Add(PipelinePath path, ClientHook hook, Capability capability) =>
        (_entries ??= [with(1)]).Add(new Entry(path, hook as PromiseHook, capability));

    /// <summary>Returns a copy of the entries.</summary>
    public readonly Entry[] ToArray() => _entries is null ? [] : [.. _entries];

    /// <summary>
    /// Moves the entries to <paramref name="taken"/>, so that they can be disposed under no lock. The list is kept for reuse.
    /// </summary>
    public readonly void TakeAll(ref List<Capability>? taken)
    {
        if (_entries is null or { Count: 0 })
        {
            return;
        }

        taken ??= [with(_entries.Count)];
        foreach (var entry in _entries)
        {
            taken.Add(entry.Capability);
        }

        _entries.Clear();
    }

    /// <summary>A pipelined capability.</summary>
    /// <param name="Path">The path to the capability within the results.</param>
    /// <param name="Promise">The promise, if the call itself must resolve it. The call then owns one reference.</param>
    /// <param name="Capability">The capability that was handed out.</param>
    internal readonly record struct Entry(PipelinePath Path, PromiseHook? Promise, Capability Capability)
    {
        /// <summary>Resolves the promise, unless that has been done.</summary>
        /// <param name="target">The target. The promise takes over one reference.</param>
        public void Settle(ClientHook target)
        {
            if (Promise is null)
            {
                target.Release();
            }
            else if (Promise.Settle(target))
            {
                Promise.Release();
            }
        }

        /// <summary>Whether the call must still resolve the promise.</summary>
        public bool IsOpen => Promise is { IsUnsettled: true };
    }
}
