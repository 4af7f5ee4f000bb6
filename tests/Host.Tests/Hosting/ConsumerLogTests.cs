using System.Buffers;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Client.Hosting;

namespace Wetware.Host.Tests.Hosting;

/// <summary>A consumer without a callback reports to the logger of its node, or of the host of its client.</summary>
public sealed class ConsumerLogTests : ILoggerProvider, ILogger
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-consumer-log-").FullName;
    private readonly Channel<string> _warnings = Channel.CreateUnbounded<string>();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_bad_payload_and_a_failed_handler_are_logged(bool isNode)
    {
        using var logs = new LoggerFactory([this]);
        await using var node = await WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = _folder,
            },
            isNode ? logs : null,
            Limit
        );
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<ILoggerFactory>(logs).AddWetwareClient([node.Addresses[0].ToString()]);
        using var host = builder.Build();
        await (isNode ? Task.CompletedTask : host.StartAsync(Limit));
        var session = isNode ? node.Session : host.Services.GetRequiredService<WetwareSession>();

        var typed = await session.Queues.OpenAsync("typed", new OneByte(), cancellationToken: Limit);
        await typed.Messages.PublishAsync(new byte[2], cancellationToken: Limit);
        await typed.PublishAsync(7, cancellationToken: Limit);
        await (await typed.ConsumeAsync(cancellationToken: Limit).FirstAsync(Limit)).AckAsync(Limit);
        await ExpectAsync("message 0 of queue 'typed', attempt 1: FormatException: not one byte");

        var plain = await session.Queues.OpenAsync("plain", cancellationToken: Limit);
        await plain.PublishAsync(new byte[1], cancellationToken: Limit);
        using var stop = new CancellationTokenSource();
        var processing = plain.ProcessAsync(static (_, _) => throw new IOException("no database"), null, stop.Token);
        await ExpectAsync("message 0 of queue 'plain', attempt 1: IOException: no database");
        await stop.CancelAsync();
        await processing;
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel == LogLevel.Warning;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => _warnings.Writer.TryWrite(formatter(state, exception));

    private async Task ExpectAsync(string line) =>
        Assert.Equal(
            line,
            await _warnings.Reader.ReadAllAsync(Limit).FirstAsync(one => one.StartsWith(line[..22], StringComparison.Ordinal), Limit)
        );

    private sealed class OneByte : IPayloadSerializer<byte>
    {
        public void Serialize(byte value, IBufferWriter<byte> payload) => payload.Write([value]);

        public byte Deserialize(ReadOnlySpan<byte> payload) => payload is [var only] ? only : throw new FormatException("not one byte");
    }
}
