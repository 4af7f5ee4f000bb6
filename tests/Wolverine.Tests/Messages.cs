using Wetware.Client;
using Wetware.Rpc;
using Wolverine;
using Wolverine.Runtime;
using Wolverine.Transports.Sending;

namespace Wetware.Wolverine.Tests;

public enum Failure
{
    None,
    Requeue,
    RetryLater,
    RetryNowThenRequeue,
    Pause,
    Fatal,
}

/// <summary>Its handler fails in some way, for the first attempts.</summary>
public sealed record Note(string Text, Failure Failure = Failure.None, int FailedAttempts = 0);

public sealed record Question(int Number);

public sealed record Answer(int Square);

public sealed class PlannedException(Failure failure) : Exception($"planned: {failure}")
{
    public Failure Failure => failure;
}

public static class NoteHandler
{
    public static void Handle(Note note, Envelope envelope, Journal journal)
    {
        journal.Add(note, envelope);
        if (envelope.Attempts <= note.FailedAttempts && !journal.IsForgiving)
        {
            throw new PlannedException(note.Failure);
        }
    }

    public static Answer Handle(Question question) => new(question.Number * question.Number);
}

public sealed record Tick(int Number);

public static class TickHandler
{
    public static void Handle(Tick[] ticks, Envelope envelope, Journal journal) =>
        Array.ForEach(ticks, tick => journal.Add(new($"{tick.Number}"), envelope));
}

/// <summary>Its handler returns a tick, or with a size a note of that many characters.</summary>
public sealed record Cause(int Number, int Size = 0, bool Waits = false, bool IgnoresStop = false);

public static class CauseHandler
{
    public static async Task<OutgoingMessages> HandleAsync(Cause cause, Envelope envelope, Journal journal, CancellationToken stop)
    {
        journal.Add(new($"{cause.Number}"), envelope);
        await Task.Delay(cause.Waits ? Timeout.Infinite : 0, stop)
            .ConfigureAwait(cause.IgnoresStop ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None);
        return [cause.Size == 0 ? new Tick(cause.Number) : new Note(new('a', cause.Size))];
    }
}

/// <summary>How a handler sends a tick to the queue <c>effects</c>, or fails.</summary>
public enum Way
{
    Session,
    OwnBus,
    OwnBusAndCatch,
    Context,
    CauseOnOwnBus,
    OtherService,
}

public sealed record Errand(Way Way);

public static class ErrandHandler
{
    public static async Task HandleAsync(
        Errand errand,
        IMessageContext context,
        IWolverineRuntime runtime,
        WetwareSession session,
        Journal journal
    )
    {
        journal.Add(new($"{errand.Way}"), context.Envelope!);
        try
        {
            await (
                errand.Way switch
                {
                    Way.Session => (await session.Queues.FindAsync("effects")).PublishAsync(new byte[100]).AsTask(),
                    Way.Context => context.SendAsync(new Tick(1)).AsTask(),
                    Way.CauseOnOwnBus => new MessageBus(runtime).InvokeAsync(new Cause(1)),
                    Way.OtherService => throw new RpcException(RpcErrorType.Disconnected, "the billing service is away"),
                    _ => new MessageBus(runtime).SendAsync(new Tick(1)).AsTask(),
                }
            );
        }
        catch (SendRejectedException) when (errand.Way == Way.OwnBusAndCatch)
        {
            journal.Add(new("caught"), context.Envelope!);
        }
    }
}
