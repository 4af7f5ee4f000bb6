using FsCheck;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Linearizability.Fuzzing;

namespace Wetware.Linearizability.Sequential;

/// <summary>Generates the programs of a test without a model, for controlled schedules.</summary>
/// <param name="operations">For each operation, the generator of its calls.</param>
/// <param name="specs">The same operations, as the user has declared them.</param>
/// <param name="options">The size of the programs.</param>
/// <param name="feedback">What earlier runs have shown.</param>
/// <param name="rules">Who may call what.</param>
internal sealed class ProgramGenerator(
    Gen<Invocation>[] operations,
    OperationSpec[] specs,
    ExploreOptions options,
    IFeedback<Invocation> feedback,
    CallerRules rules
)
{
    /// <summary>The number of first programs that are kept small, so that a simple bug needs little shrinking.</summary>
    public const int SmallPrograms = 20;

    private const int SizeMax = ConcurrentProgram<Invocation>.SizeMax;

    private readonly Gen<Invocation> _any = Gen.OneOf(operations);
    private Prng _random;

    /// <summary>The kind of a program depends on its sequence number.</summary>
    public ConcurrentProgram<Invocation> Draw(Prng random, int number)
    {
        _random = random;
        var isSmall = number < SmallPrograms;
        var callsMax = isSmall || _random.Chance(0.5) ? Math.Min(2, options.CallsMax) : options.CallsMax;
        var calls = number % 4 == 1 ? FewOf(_any, size: 4) : _any;
        var program = ConcurrentProgram<Invocation>.Draw(
            calls,
            _random.Fork(),
            options.ClientsMax,
            callsMax,
            Math.Pow(_random.NextDouble(), 8)
        );
        return rules.Arrange(
            (number % 8) switch
            {
                0 when !isSmall => Filled(program),
                2 or 4 or 6 when !isSmall => AtBoundary(program),
                _ => program with { Before = [.. program.Before, .. Pause(chance: 0.3)] },
            }
        );
    }

    /// <summary>First repeats one operation, which may fill the object up to a resize, and at last another, which may empty it.</summary>
    private ConcurrentProgram<Invocation> Filled(ConcurrentProgram<Invocation> program)
    {
        var exponent = _random.NextDouble() * Math.Log2(feedback.FillCallsMax + 1);
        var count = _random.Chance(0.5) ? (int)Math.Pow(2, exponent) : (1 << (int)Math.Ceiling(exponent - 0.1)) - _random.Between(0, 2);
        count = Math.Clamp(count, 0, feedback.FillCallsMax);
        return Drained(program with { Before = Sample(OneOperation(), count, SizeMax) });
    }

    /// <summary>
    /// Tries a long sequence with one thread, and overlaps the calls at a boundary in it. Most sequences leave out some operations, because
    /// removals would keep an object from ever filling up (Groce and others, Swarm Testing, ISSTA 2012).
    /// </summary>
    private ConcurrentProgram<Invocation> AtBoundary(ConcurrentProgram<Invocation> program)
    {
        var share = _random.Between(0, 2) / 2.0;
        var calls = Gen.OneOf(operations.Where(_ => _random.Chance(share)).DefaultIfEmpty(OneOperation()).ToArray());
        var size = _random.Between(0, 7) switch
        {
            < 3 => _random.Between(1, 3),
            < 5 => _random.Between(4, 25),
            _ => SizeMax,
        };
        var pauses = _random.Chance(0.5) ? 0 : 1.0 / _random.Between(2, 30);
        Invocation[] sequence =
        [
            .. Sample(_random.Chance(0.25) ? FewOf(calls, size) : calls, feedback.FillCallsMax, size)
                .SelectMany(call => Pause(pauses).Append(call)),
        ];
        return Drained(
            Observed(
                program.AtBranch(feedback.FindBoundary(rules.WithoutRepeats(sequence, [])), _random.Fork(), static call =>
                    call.Pause is null
                )
            )
        );
    }

    /// <summary>
    /// Gives some calls the arguments of concurrent ones, and adds such calls afterwards. Among a thousand keys, a lost <c>Put(731)</c> shows
    /// only to <c>Get(731)</c>.
    /// </summary>
    private ConcurrentProgram<Invocation> Observed(ConcurrentProgram<Invocation> program)
    {
        var concurrent = program.Clients.SelectMany(static calls => calls).ToArray();
        return program with
        {
            Clients = Array.ConvertAll(program.Clients, calls => calls.Select(Vary).ToArray()),
            After = [.. concurrent.Where(static call => call.Arguments.Length > 0).Select(RelatedTo), .. program.After],
        };

        // The first call of the first client is the one at the boundary.
        Invocation Vary(Invocation call) =>
            _random.Between(0, 4) switch
            {
                _ when ReferenceEquals(call, concurrent[0]) => call,
                0 => RelatedTo(concurrent[_random.Between(0, concurrent.Length - 1)]),
                1 when !specs[concurrent[0].Operation].HasGenerator && Arguments.Mirror(concurrent[0].Arguments) is { } mirrored =>
                    concurrent[0] with
                    {
                        Arguments = mirrored,
                    },
                _ => call,
            };
    }

    /// <summary>A call of any operation, with the first argument of another call if that has the same type.</summary>
    private Invocation RelatedTo(Invocation other)
    {
        var call = Sample(_any, 1, size: 4)[0];
        return
            !specs[call.Operation].HasGenerator
            && (call.Arguments, other.Arguments) is ([{ } own, .. var rest], [{ } key, ..])
            && own.GetType() == key.GetType()
            ? call with
            {
                Arguments = [key, .. rest],
            }
            : call;
    }

    private ConcurrentProgram<Invocation> Drained(ConcurrentProgram<Invocation> program) =>
        _random.Chance(0.3)
            ? program with
            {
                After = [.. program.After, .. Sample(OneOperation(), program.Before.Length, SizeMax)],
            }
            : program;

    /// <summary>
    /// Sometimes a pause from 0.2 s to 39 days, with each magnitude equally likely. It is no round time, at which the few ticks that differ
    /// between schedules could decide an expiry. A test that limits the time between calls gets no pauses.
    /// </summary>
    private Invocation[] Pause(double chance) =>
        feedback.ReadsClock && options.ExplicitTimeJumpMax is null && _random.Chance(chance)
            ? [Invocation.PauseOf(TimeSpan.FromMilliseconds(201L << _random.Between(0, 24)))]
            : [];

    /// <summary>A few distinct calls conflict more often.</summary>
    private Gen<Invocation> FewOf(Gen<Invocation> calls, int size) => Gen.Elements(Sample(calls, _random.Between(2, 5), size));

    private Gen<Invocation> OneOperation() => operations[_random.Between(0, operations.Length - 1)];

    private Invocation[] Sample(Gen<Invocation> calls, int count, int size) => calls.Sample(count, new Rnd(_random.Next()), size);
}
