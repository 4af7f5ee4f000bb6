using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Measuring.Reports;
using static System.FormattableString;

namespace Wetware.Bench.Embedding;

/// <summary>
/// <c>bench embed rows</c>: one embedded node drains a backlog into PostgreSQL, with a statement for each message and for each batch. The
/// ways take turns, and each round checks that the table has every message once.
/// </summary>
internal static class RowsBench
{
    private const int BatchSize = 100;

    private static readonly (string Name, bool IsBatched, int Concurrency)[] s_ways =
    [
        ("single rows, 1 at a time", false, 1),
        ("single rows, 16 at a time", false, 16),
        ("batches of 100, 1 at a time", true, 1),
        ("batches of 100, 4 at a time", true, 4),
    ];

    public static async Task RunAsync(bool isSmoke, CancellationToken stop)
    {
        using var server = new PostgresServer();
        server.Start();
        await using var database = NpgsqlDataSource.Create(server.ConnectionString);
        await ExecuteAsync(database, "create table readings (id integer primary key, sensor text not null)", stop);

        using var folder = new TemporaryFolder();
        var data = folder.Take();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(database);
        var wetware = builder.AddWetware(options => options with { DataFolder = data });
        foreach (var (i, way) in s_ways.Index())
        {
            var queue = wetware.AddQueue<Reading>($"rows-{i}");
            var options = new HandlerOptions { Concurrency = way.Concurrency };
            if (way.IsBatched)
            {
                queue.AddBatchHandler<Writer>(BatchSize, options: options);
            }
            else
            {
                queue.AddHandler<Writer>(options);
            }
        }

        using var host = builder.Build();
        await host.StartAsync(stop);
        var rates = Array.ConvertAll(s_ways, static _ => new List<double?>());
        for (var round = isSmoke ? 0 : -2; round < (isSmoke ? 1 : 5); round++)
        {
            foreach (var (i, way) in s_ways.Index())
            {
                var count = isSmoke ? 200 : CountFor(way.IsBatched);
                var rate = await DrainAsync(host.Services, $"rows-{i}", count, stop);
                if (round >= 0)
                {
                    rates[i].Add(rate);
                }
            }
        }

        await host.StopAsync(stop);
        Console.WriteLine("| a backlog into PostgreSQL | rows a second |");
        Console.WriteLine("| --- | --- |");
        foreach (var (i, way) in s_ways.Index())
        {
            Console.WriteLine(Invariant($"| {way.Name} | {Spread.Of(rates[i])!.Value.Median:N0} |"));
        }

        Console.WriteLine();
    }

    /// <summary>Enough messages for a round of about a second.</summary>
    private static int CountFor(bool isBatched) => isBatched ? 40_000 : 4_000;

    /// <returns>The messages a second, from the end of the queue's pause to the last ack.</returns>
    private static async Task<double> DrainAsync(IServiceProvider services, string name, int count, CancellationToken stop)
    {
        var database = services.GetRequiredService<NpgsqlDataSource>();
        var queues = services.GetRequiredService<WetwareSession>().Queues;
        var readings = services.GetRequiredKeyedService<IMessageQueue<Reading>>(name);
        await ExecuteAsync(database, "truncate readings", stop);

        // An empty batch waits until the queue exists.
        await readings.PublishBatchAsync([], cancellationToken: stop);
        await queues.PauseAsync(name, stop);
        foreach (var ids in Enumerable.Range(0, count).Chunk(4_000))
        {
            await readings.PublishBatchAsync([.. ids.Select(static id => new Reading(id, "north gate"))], cancellationToken: stop);
        }

        var queue = await queues.FindAsync(name, stop);
        var started = Stopwatch.GetTimestamp();
        await queues.ResumeAsync(name, stop);
        while (await queue.StatsAsync(stop) is var stats && stats.Acked < stats.Accepted)
        {
            if (stats.Nacked > 0)
            {
                throw new InvalidDataException("a row was not stored");
            }

            await Task.Delay(10, stop);
        }

        var rate = count / Stopwatch.GetElapsedTime(started).TotalSeconds;
        var stored = await ExecuteAsync(database, "select count(*) from readings", stop);
        return (long)stored! == count ? rate : throw new InvalidDataException($"the table has {stored} of {count} rows");
    }

    private static async Task<object?> ExecuteAsync(NpgsqlDataSource database, string statement, CancellationToken stop)
    {
        await using var command = database.CreateCommand(statement);
        return await command.ExecuteScalarAsync(stop);
    }

    private sealed record Reading(int Id, string Sensor);

    private sealed class Writer(NpgsqlDataSource database) : IMessageHandler<Reading>, IBatchHandler<Reading>
    {
        public ValueTask HandleAsync(QueueMessage<Reading> message, CancellationToken cancellationToken) =>
            InsertAsync("insert into readings values ($1, $2)", message.Value.Id, message.Value.Sensor, cancellationToken);

        public ValueTask HandleAsync(MessageBatch<Reading> batch, CancellationToken cancellationToken) =>
            InsertAsync(
                "insert into readings select * from unnest($1, $2)",
                batch.Select(static one => one.Value.Id).ToArray(),
                batch.Select(static one => one.Value.Sensor).ToArray(),
                cancellationToken
            );

        private async ValueTask InsertAsync(string statement, object ids, object sensors, CancellationToken stop)
        {
            await using var command = database.CreateCommand(statement);
            command.Parameters.AddWithValue(ids);
            command.Parameters.AddWithValue(sensors);
            await command.ExecuteNonQueryAsync(stop);
        }
    }
}
