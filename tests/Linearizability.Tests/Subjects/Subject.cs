using Wetware.Core;

namespace Wetware.Linearizability.Tests.Subjects;

/// <summary>
/// A generated class with two cells, an operation that updates one, and an operation that reads one. It is correct, unless
/// <see cref="Fault"/> is planted.
/// </summary>
internal sealed record Subject(
    int Number,
    Storage Storage,
    Guard Guard,
    Update Update,
    Answer Answer,
    Show Show,
    Wait Wait,
    Fault Fault,
    Entry Entry
)
{
    /// <summary>Where <see cref="Update.Bounded"/> stops.</summary>
    public int Limit { get; init; }

    /// <summary>Unless this is <see cref="Check.None"/>, the test has no operation that reads, and only its invariant can show the race.</summary>
    public Check Check { get; init; }

    /// <summary>How a read copies a dictionary that each update adds to, if the fault is <see cref="Fault.UnsafeCopy"/>.</summary>
    public Copy Copy { get; init; }

    /// <summary>Whether its results are the object that holds the cell, which later calls change.</summary>
    public bool IsLive => Show is Show.LiveEntity or Show.LiveCollection;

    public bool HasLock => Guard < Guard.CompareAndSwap;

    private bool IsValid =>
        (HasLock || Storage is Storage.Field or Storage.Array or Storage.Entity)
        && (Guard != Guard.InterlockedAdd || Update is Update.Increment or Update.Add)
        && (Show != Show.LiveEntity || Storage == Storage.Entity)
        && (Show != Show.LiveCollection || Storage == Storage.ConcurrentDictionary)
        && (Fault is not (Fault.DropLock or Fault.ReadBefore) || HasLock)
        && (Fault != Fault.ReadAfter || (Answer == Answer.New && !IsLive))
        && (Check == Check.None || (Answer == Answer.None && Update != Update.Mix && Fault != Fault.UnsafeCopy));

    /// <summary>Consecutive numbers go through all ways to show a result, to wait for it, and to run the test, and in time all their combinations.</summary>
    public static Subject Draw(ulong seed, int number, Entry[] entries)
    {
        var random = new Prng(seed + (ulong)number);
        var turn = (int)(seed % 1_000) + number;
        var entry = entries[turn / Enum.GetValues<Wait>().Length % entries.Length];
        var check = random.Chance(0.25) ? Any<Check>() : Check.None;
        while (true)
        {
            var subject = new Subject(
                number,
                Any<Storage>(),
                Any<Guard>(),
                Any<Update>(),
                Any<Answer>(),
                InTurn<Show>(),
                InTurn<Wait>(),
                Any<Fault>(),
                entry
            )
            {
                Limit = random.Between(3, 30),
                Check = check,
                Copy = Any<Copy>(),
            };
            if (subject.IsValid)
            {
                return subject;
            }
        }

        T Any<T>()
            where T : struct, Enum => Enum.GetValues<T>()[random.Between(0, Enum.GetValues<T>().Length - 1)];

        // The numbers of ways to show and to wait have no common factor.
        T InTurn<T>()
            where T : struct, Enum => Enum.GetValues<T>()[turn % Enum.GetValues<T>().Length];
    }
}

internal enum Storage
{
    Field,
    Array,
    Entity,
    Dictionary,
    ConcurrentDictionary,
}

internal enum Guard
{
    Monitor,
    Lock,
    Semaphore,
    ReaderWriterLock,
    SpinLock,
    CompareAndSwap,
    InterlockedAdd,
}

internal enum Update
{
    Increment,
    Add,
    Bounded,
    Wrap,
    Mix,
}

/// <summary>Which value of its cell an update returns.</summary>
internal enum Answer
{
    New,
    Old,
    None,
}

internal enum Show
{
    Value,
    Entity,
    StampedEntity,
    EntityWithMethod,
    LiveEntity,
    Record,
    RecordWithLivePart,
    List,
    Dictionary,
    LazyQuery,
    LiveCollection,
    Exception,
    Version,
    HttpResponse,
    MemoryStream,
    ClaimsIdentity,
    JsonNode,
    PatternSequence,
    ExtensionSequence,
    RandomKeys,
    RandomOrder,
}

internal enum Wait
{
    None,
    Task,
    ValueTask,
    ConfiguredTask,
    ConfiguredValueTask,
    NestedTask,
    OwnAwaitable,
    ExtensionAwaitable,
    FSharpAsync,
    Stream,
    ConfiguredStream,
    PatternStream,

    /// <summary>Another thread makes the call, and leaves its result in a plain field.</summary>
    Handover,
}

/// <summary>How an invariant gives its verdict.</summary>
internal enum Check
{
    None,
    Bool,
    Property,
    Exception,
    AwaitedBool,
}

/// <summary>A method of the base library that reads the count of a collection, and then its items.</summary>
internal enum Copy
{
    ToList,
    OrderBy,
    Constructor,
    AddRange,
    Spread,
}

internal enum Fault
{
    /// <summary>The update takes no lock.</summary>
    DropLock,

    /// <summary>The update reads in one atomic step, and writes in another.</summary>
    SplitAtomic,

    /// <summary>The update reads its cell before it takes the lock.</summary>
    ReadBefore,

    /// <summary>The update reads its answer after its atomic step.</summary>
    ReadAfter,

    /// <summary>The read copies a concurrent dictionary, and not its snapshot.</summary>
    UnsafeCopy,
}

internal enum Entry
{
    Explore,
    Property,
    Fuzz,
}
