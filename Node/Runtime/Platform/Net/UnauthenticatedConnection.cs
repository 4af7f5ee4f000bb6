using System.Net;
using System.Net.Sockets;

namespace Wetware.Host.Platform.Net;

/// <summary>A connection that has not logged in yet. Its handshake and its login each have a time limit.</summary>
/// <param name="remote">The address that it comes from; <see cref="IPAddress.None"/> for a Unix socket.</param>
/// <param name="clock">The clock for the time limits.</param>
/// <param name="stop">Cancels <c>Token</c> when the node stops.</param>
internal sealed class UnauthenticatedConnection(IPAddress remote, TimeProvider clock, CancellationToken stop) : IDisposable
{
    private readonly CancellationTokenSource _end = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private readonly long _since = clock.GetTimestamp();

    /// <summary>
    /// The address or network that it comes from. One host can use all addresses of an IPv6 network (/64, RFC 4291), so they count as
    /// one.
    /// </summary>
    public IPAddress Address { get; } = NetworkOf(remote);

    /// <summary>Cancelled when the time limit has passed, the connection is dismissed, or the node stops.</summary>
    public CancellationToken Token => _end.Token;

    /// <summary>The time since the connection was accepted.</summary>
    public TimeSpan Age => clock.GetElapsedTime(_since);

    /// <summary>Starts a new time limit for the next step.</summary>
    public void Expect(int seconds) => _end.CancelAfter(TimeSpan.FromSeconds(seconds));

    /// <summary>
    /// Cancels <c>Token</c> at once, so that the connection is closed without a login. Safe for concurrent use. Does nothing if the
    /// connection has ended.
    /// </summary>
    public void Dismiss()
    {
        try
        {
            _end.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The connection has just logged in or ended, so there is no wait to cancel.
        }
    }

    public void Dispose() => _end.Dispose();

    private static IPAddress NetworkOf(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6)
        {
            return address.MapToIPv4();
        }

        if (address.AddressFamily != AddressFamily.InterNetworkV6)
        {
            return address;
        }

        var bytes = address.GetAddressBytes();
        bytes.AsSpan(bytes.Length / 2).Clear();
        return new IPAddress(bytes);
    }
}
