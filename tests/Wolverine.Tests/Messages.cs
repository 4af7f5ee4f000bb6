using Wolverine;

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
