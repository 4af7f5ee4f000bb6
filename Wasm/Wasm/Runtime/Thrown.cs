using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// An exception that a guest threw, with the methods that emitted code calls to handle it. Within a function, it is in
/// <see cref="InstanceContext.Thrown"/>. Between functions, it travels inside a <c>TrapException</c>, which is what the host sees if no
/// guest catches it.
/// </summary>
internal sealed class Thrown(Tag tag)
{
    private readonly Tag _tag = tag;
    private readonly object?[] _values = new object?[tag.Type.Parameters.Length];

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void Create(int tag, InstanceContext context) => context.Thrown = new Thrown(context.Tags[tag]);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void Resume(object? reference, int function, InstanceContext context) =>
        context.Thrown = (Thrown?)reference ?? throw Fault("null exception reference", function, context, null);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void Put<T>(T value, int index, InstanceContext context) => context.Thrown!._values[index] = value;

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static T Get<T>(int index, InstanceContext context) => (T)context.Thrown!._values[index]!;

    public static bool Matches(int tag, InstanceContext context) => context.Thrown!._tag == context.Tags[tag];

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Thrown Take(InstanceContext context)
    {
        var thrown = context.Thrown;
        Invariant.Check(thrown is not null);
        context.Thrown = null;
        context.Store!.Options.Turns?.Pace(context.Store);
        return thrown;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    public static Exception Escape(int function, InstanceContext context) => Fault("uncaught exception", function, context, Take(context));

    public static bool IsIn(object exception) => exception is TrapException { Thrown: not null };

    public static void Arrive(object exception, InstanceContext context) => context.Thrown = ((TrapException)exception).Thrown;

    private static TrapException Fault(string what, int function, InstanceContext context, Thrown? thrown) =>
        new(TrapKind.Other, function, context.Instance!.Module.NameOf(function), 0, what: what) { Thrown = thrown };
}
