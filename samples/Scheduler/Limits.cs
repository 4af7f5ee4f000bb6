using Wetware.Protocol.Queues;

namespace Wetware.Samples.Scheduler;

/// <summary>Every bound of the scheduler.</summary>
internal static class Limits
{
    /// <summary>Bytes of one program. It must fit into one transaction, together with its task and all runs.</summary>
    public const int ProgramBytesMax = 7 << 19;

    /// <summary>
    /// Bytes of one piece of a program. Each piece is stored as the value of a key, so this is less than
    /// <see cref="QueueLimits.ValueBytesMax"/>.
    /// </summary>
    public const int PieceBytes = 192 << 10;

    /// <summary>Bytes of a request without the program: input, fields and the form's boundaries.</summary>
    public const int FieldsBytesMax = 256 << 10;

    /// <summary>Characters of an id: letters, digits, dot, dash and underscore.</summary>
    public const int IdCharsMax = 64;

    /// <summary>Characters of a description: a line or two for people.</summary>
    public const int DescriptionCharsMax = 1024;

    /// <summary>Arguments of a program. They are stored with each of its tasks.</summary>
    public const int ArgumentsMax = 32;

    /// <summary>Characters of all arguments of a program. They are stored with each of its tasks.</summary>
    public const int ArgumentCharsMax = 4096;

    /// <summary>Bytes of a program's standard input. They are stored with its task.</summary>
    public const int InputBytesMax = 32 << 10;

    /// <summary>Bytes of a program's standard output. They are stored with its result.</summary>
    public const int OutputBytesMax = 16 << 10;

    /// <summary>Bytes of a program's standard error that are kept. The rest is dropped.</summary>
    public const int ErrorBytesMax = 2 << 10;

    /// <summary>Runs of one task. An endless task must be submitted again.</summary>
    public const int RepeatsMax = 1000;

    /// <summary>Runs whose output is kept with the task: the latest ones. All runs are counted.</summary>
    public const int RunsKept = 4;

    /// <summary>Seconds from submission to the last run: ten years. A later one is refused as a mistake.</summary>
    public const int ScheduleSecondsMax = 3_650 * 24 * 60 * 60;

    /// <summary>
    /// The largest value of a task's field <c>duration</c>: a day, in seconds. A larger one is refused. That field is only a note for
    /// people, and does not limit a run.
    /// </summary>
    public const int DurationSecondsMax = 24 * 60 * 60;

    /// <summary>The largest time limit of a run in seconds, so that a program that hangs frees its worker.</summary>
    public const int TimeoutSecondsMax = 600;

    /// <summary>A run is given up after this many workers were lost while they ran it, because the run may be the cause.</summary>
    public const int AttemptsMax = 5;

    /// <summary>Programs that run at the same time on one node: at most as many as the node allows one session to run.</summary>
    public const int WorkersMax = 32;

    /// <summary>Checks the relations between the limits.</summary>
    public static void Check()
    {
        // Bytes are stored as base64, and text as JSON, in which a character takes at most six bytes.
        const int RecordBytesMax =
            ((InputBytesMax + (RunsKept * (OutputBytesMax + ErrorBytesMax))) * 4 / 3)
            + (6 * (DescriptionCharsMax + ArgumentCharsMax + (RunsKept * 1024)))
            + (8 << 10);
        Core.Invariant.Check(RecordBytesMax <= QueueLimits.ValueBytesMax);
        const int TicketBytesMax = 256;
        Core.Invariant.Check(ProgramBytesMax + RecordBytesMax + (RepeatsMax * TicketBytesMax) < QueueLimits.CommandBytesMax);
        Core.Invariant.Check(PieceBytes <= QueueLimits.ValueBytesMax);
        Core.Invariant.Check((ulong)ScheduleSecondsMax * 1000 <= QueueLimits.TimeToLiveMillisecondsMax);
        Core.Invariant.Check(WorkersMax <= Host.Services.Processes.ProcessOptions.Default.SessionCountMax);
    }
}
