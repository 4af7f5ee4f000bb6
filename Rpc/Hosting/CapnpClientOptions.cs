using Wetware.Rpc.Transport;

namespace Wetware.Hosting;

/// <summary>The options of <see cref="CapnpHosting.AddCapnpClient{TClient}"/>.</summary>
public sealed class CapnpClientOptions : CapnpOptions
{
    /// <summary>How long connecting may take. After this time, the calls that wait for the connection fail as disconnected.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Opens a connection. Replace it to use client certificates, a private certificate authority or WebSocket headers.</summary>
    public Func<Uri, CancellationToken, Task<FrameTransport>> Connect { get; set; } = RpcAddress.ConnectAsync;
}
