using System.Reflection;

namespace Wetware.Client.Serialization.Released;

/// <summary>
/// Makes an object by calling its constructor with nulls and empty strings. That runs the application's code on input that it has never
/// seen, so it serves only the rules of cluster level 9, and those of level 10 under Native AOT.
/// </summary>
internal static class EmptyArguments
{
    public static Func<object> FactoryOf(Type type)
    {
        var factories =
            from constructor in Declarations.OwnConstructorsOf(type)
            from text in new[] { null, "" }
            let arguments = Array.ConvertAll(constructor.GetParameters(), one => ArgumentFor(one, text))
            select (Func<object>)(() => constructor.Invoke([.. arguments]));
        return factories.FirstOrDefault(static make => Declarations.Try(make) is not null) ?? (() => Declarations.Blank(type));
    }

    private static object? ArgumentFor(ParameterInfo parameter, string? text) =>
        parameter switch
        {
            { HasDefaultValue: true } => Type.Missing,
            _ when parameter.ParameterType == typeof(string) => text,
            _ => null,
        };
}
