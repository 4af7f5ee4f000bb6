using System.Net.Sockets;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>What stream and datagram sockets share: an address, options, and the events of async operations.</summary>
internal abstract class OsSocket(OsProcess process, bool isV6) : IDescriptor
{
    private const int FirstFreePort = 32_768;

    private bool _hasEvent;

    public OsProcess Process => process;

    public bool IsV6 => isV6;

    public Endpoint Local { get; protected set; }

    public Endpoint? Remote { get; protected set; }

    public bool IsNonBlocking { get; set; }

    public int ReceiveTimeoutMilliseconds { get; set; } = -1;

    public int SendTimeoutMilliseconds { get; set; } = -1;

    public Dictionary<(SocketOptionLevel Level, SocketOptionName Name), int> Options { get; } = [];

    /// <summary>Tells the runtime that the socket may be ready, so that it retries its pending async operations.</summary>
    public Action? HandleEvents { get; set; }

    public abstract bool CanRead { get; }

    public abstract bool CanWrite { get; }

    public abstract int AvailableBytes { get; }

    protected Kernel Kernel => process.Kernel;

    protected Computer Computer => process.Computer;

    public Errno Bind(Endpoint to)
    {
        if (!to.IsLocal && to.Address != Computer.Address)
        {
            return Errno.AddressUnavailable;
        }

        if (Computer.Bound.Exists(other => other.GetType() == GetType() && other.IsV6 == isV6 && other.Serves(to)))
        {
            return Errno.AddressInUse;
        }

        Local = to.Port == 0 ? to with { Port = NextPort() } : to;
        Computer.Bound.Add(this);
        Computer.KnownPorts.Add(Local.Port);
        return Errno.None;
    }

    public bool Serves(Endpoint to) =>
        Local.Port == to.Port && (Local.Address == to.Address || Local.Address == Endpoint.Any || to.Address == Endpoint.Any);

    public abstract Errno Connect(Endpoint to);

    /// <summary>Sends as many bytes as fit, without waiting.</summary>
    public abstract Errno Send(ReadOnlySpan<byte> bytes, Endpoint? to, out int count);

    /// <summary>Receives without waiting. Call it only while <see cref="CanRead"/> is true.</summary>
    public abstract Errno Receive(Span<byte> room, bool peeks, out int count, out Endpoint from);

    public abstract Errno Shutdown(SocketShutdown directions);

    public virtual void Close()
    {
        HandleEvents = null;
        Computer.Bound.Remove(this);
    }

    public void RaiseEvent()
    {
        if (HandleEvents is { } handle && !_hasEvent)
        {
            _hasEvent = true;
            process.Queue("socket event", () =>
            {
                _hasEvent = false;
                handle();
            });
        }
    }

    protected int NextPort() => FirstFreePort + (++Computer.LastPort % FirstFreePort);

    protected Endpoint SourceFor(Endpoint to) =>
        new(to.IsLocal ? Endpoint.Loopback : Computer.Address, Local.Port == 0 ? NextPort() : Local.Port);

    protected Computer? Route(Endpoint to)
    {
        if (
            Kernel.Network.Find(Computer, to) is { } found
            && (!to.IsLocal || Kernel.Network.AllowsClosedPorts || found.KnownPorts.Contains(to.Port))
        )
        {
            return found;
        }

        Kernel.Escape($"it opened a socket to {to}, which no simulated host serves");
        return null;
    }
}
