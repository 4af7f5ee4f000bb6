using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Wetware.Client.Hosting;

/// <summary>
/// Logs each member of a queue's messages that seems to be renamed, once. Its producer may just have another type, so only a strict host
/// refuses the message. Safe for concurrent use.
/// </summary>
internal sealed partial class RenameReport(string queue, IServiceProvider provider)
{
    private const int LoggedMax = 64;

    private readonly Func<bool> _isStrict = HostedConnection.StrictOptionOf(provider);
    private readonly ILogger? _logger = provider.GetService<ILoggerFactory>()?.CreateLogger("Wetware");
    private readonly ConcurrentDictionary<string, bool> _logged = new(StringComparer.Ordinal);

    /// <exception cref="JsonException">The host has the strict option.</exception>
    public void Add(JsonException rename)
    {
        if (_isStrict())
        {
            throw rename;
        }

        if (_logger is not null && _logged.Count < LoggedMax && _logged.TryAdd(rename.Message, value: true))
        {
            Renamed(_logger, queue, rename.Message);
        }
    }

    [LoggerMessage(
        3188,
        LogLevel.Error,
        "messages of queue '{Queue}' may lose a value: {Problem}. With the option Strict, they are refused"
    )]
    private static partial void Renamed(ILogger logger, string queue, string problem);
}
