using Wetware.Client;

namespace Wetware.Host.Tests.Consumers;

public sealed record Reading(double Celsius);

internal sealed class ReadingWriter(ReadingTable table) : IBatchHandler<Reading>
{
    public async ValueTask HandleAsync(MessageBatch<Reading> batch, CancellationToken cancellationToken)
    {
        List<Reading> rows = [];
        foreach (var message in batch)
        {
            if (message.Value.Celsius < -273.15)
            {
                batch.Fail(message, new InvalidDataException("below absolute zero"));
            }
            else
            {
                rows.Add(message.Value);
            }
        }

        await table.InsertAsync(rows, cancellationToken);
    }
}

/// <summary>Stands for a table of a database.</summary>
internal sealed class ReadingTable
{
    public List<List<Reading>> Statements { get; } = [];

    public Task InsertAsync(List<Reading> rows, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Statements.Add(rows);
        return Task.CompletedTask;
    }
}
