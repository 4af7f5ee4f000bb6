namespace Wetware.Linearizability.Values;

/// <summary>Names types in reports.</summary>
internal static class TypeNames
{
    /// <summary>
    /// The name under which a user knows a type. A non-public type of the base library gets the name of its public base class: what
    /// <c>SHA256.Create</c> returns is an <c>Implementation</c>, and is called <c>SHA256</c>.
    /// </summary>
    public static string Of(Type type)
    {
        var known = type;
        while (known is { IsPublic: false, IsNestedPublic: false, IsArray: false, BaseType: { } parent } && Shape.IsIn(known, "System"))
        {
            known = parent;
        }

        return Of((known == typeof(object) || known == typeof(ValueType) ? type : known).Name);
    }

    /// <summary>The name without a generic arity. The stand-in for <see cref="System.Timers.Timer"/> gets the name of the original.</summary>
    public static string Of(string name) => name == "ComponentTimer" ? nameof(Timer) : name.Split('`')[0];
}
