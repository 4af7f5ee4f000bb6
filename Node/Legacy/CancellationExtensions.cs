using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Host;
using Wetware.Protocol.Crawls;
using Wetware.Rpc.Transport;

namespace Wetware.Legacy;

/// <summary>
/// Overloads for source code that passes the token by its former name <c>cancellation</c>, instead of <c>cancellationToken</c>. They cover
/// the methods whose callers name the token, because it follows another optional parameter.
/// </summary>
public static class CancellationExtensions
{
    extension(WetwareNode)
    {
        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public static Task<WetwareNode> StartAsync(
            WetwareOptions options,
            ILoggerFactory? logs = null,
            CancellationToken cancellation = default
        ) => WetwareNode.StartAsync(options, logs, cancellation);
    }

    extension(Transports)
    {
        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public static Task<FrameTransport> ConnectTlsAsync(
            EndPoint endPoint,
            SslClientAuthenticationOptions options,
            Action<SslStream>? established = null,
            CancellationToken cancellation = default
        ) => Transports.ConnectTlsAsync(endPoint, options, established, cancellation);

        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public static Task<FrameTransport> AcceptTlsAsync(
            Socket socket,
            SslServerAuthenticationOptions options,
            Action<SslStream>? established = null,
            CancellationToken cancellation = default
        ) => Transports.AcceptTlsAsync(socket, options, established, cancellation);
    }

    extension(AnchorClient anchors)
    {
        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public Task<IReadOnlyList<string>> ListAsync(string path = "/", CancellationToken cancellation = default) =>
            anchors.ListAsync(path, cancellation);

        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public Task<bool> StoreAsync(
            string path,
            ReadOnlyMemory<byte> data,
            bool overwrite = false,
            CancellationToken cancellation = default
        ) => anchors.StoreAsync(path, data, overwrite, cancellation);

        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public Task<bool> StoreAsync(
            string path,
            RemoteChannel channel,
            bool overwrite = false,
            CancellationToken cancellation = default
        ) => anchors.StoreAsync(path, channel, overwrite, cancellation);

        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public Task<bool> StoreAsync(
            string path,
            RemoteProcess process,
            bool overwrite = false,
            CancellationToken cancellation = default
        ) => anchors.StoreAsync(path, process, overwrite, cancellation);
    }

    extension(ChannelClient channels)
    {
        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public Task<RemoteChannel> MakeAsync(int items = 0, long bytes = 0, CancellationToken cancellation = default) =>
            channels.MakeAsync(items, bytes, cancellation);

        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public Task<RemoteChannel> MakeAtAsync(string path, int items = 0, long bytes = 0, CancellationToken cancellation = default) =>
            channels.MakeAtAsync(path, items, bytes, cancellation);
    }

    extension(CrawlClient crawls)
    {
        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public IAsyncEnumerable<(ulong Offset, PageItem Item)> ResultsAsync(
            ulong id,
            ulong from = 0,
            CancellationToken cancellation = default
        ) => crawls.ResultsAsync(id, from, cancellation);
    }

    extension(RegistryClient registry)
    {
        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public Task<ServiceRegistration> ProvideAsync(
            ServiceLocation location,
            TimeSpan? ttl = null,
            CancellationToken cancellation = default
        ) => registry.ProvideAsync(location, ttl, cancellation);
    }

    extension(TopicClient topics)
    {
        /// <summary>Accepts the parameter name <c>cancellation</c>.</summary>
        public Task<TopicSubscription> SubscribeAsync(string topic, int room = 32, CancellationToken cancellation = default) =>
            topics.SubscribeAsync(topic, room, cancellation);
    }
}
