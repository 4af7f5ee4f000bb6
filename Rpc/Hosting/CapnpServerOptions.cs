namespace Wetware.Hosting;

/// <summary>The options of <see cref="CapnpHosting.AddCapnpServer{TServer}"/>.</summary>
public sealed class CapnpServerOptions : CapnpOptions
{
    /// <summary>
    /// Where to accept unencrypted connections: <c>tcp://127.0.0.1:5000</c>, <c>unix:///path</c> or <c>pipe:///name</c>. TLS and WebSockets
    /// come through Kestrel, and need no entry here.
    /// </summary>
    public IList<Uri> Listen { get; } = [];

    /// <summary>The maximum number of open connections. Further ones are closed at once.</summary>
    public int ConnectionsMax { get; set; } = 10_000;
}
