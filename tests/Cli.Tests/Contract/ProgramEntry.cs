namespace Wetware.Cli.Tests.Contract;

/// <summary>A leased message, with the entry's handle for it.</summary>
internal sealed record Job(string Text, object Lease);

/// <summary>The parts of a transaction.</summary>
internal sealed record Change(Job? Ack = null, string? PublishTo = null, string? Create = null, string Text = "result");

/// <summary>
/// A way into a cluster for applications: the C# API or HTTP. Unlike ww, it also has leases, transactions, logs, machines and idempotency
/// keys.
/// </summary>
internal abstract class ProgramEntry : Entry
{
    /// <summary>Waits for a batch of messages. Nothing renews their leases, as if the worker had died.</summary>
    public abstract Task<Job[]> ReceiveAsync(string queue, TimeSpan visibility, int max = 1);

    public abstract Task FailAsync(Job job, string error);

    /// <summary>Returns the revision, and whether it is the result of an earlier attempt.</summary>
    public abstract Task<(ulong Revision, bool IsReplayed)> CommitAsync(Change change, string? key = null);

    /// <summary>Returns the offset.</summary>
    public abstract Task<ulong> PublishOnceAsync(string queue, string text, string key);

    public abstract Task CreateOnceAsync(string name, string key);

    public abstract Task<ulong> AppendAsync(string log, string text, ulong expectedOffset);

    public abstract Task TrimAsync(string log, ulong before);

    /// <summary>Sends a command to the machine that adds up lengths, and returns the sum.</summary>
    public abstract Task<int> ExecuteAsync(string command, string? key = null);

    public sealed override async Task<string> TakeAsync(string queue)
    {
        var job = Assert.Single(await ReceiveAsync(queue, TimeSpan.FromHours(1)));
        await CommitAsync(new(Ack: job), $"{Guid.NewGuid()}");
        return job.Text;
    }
}
