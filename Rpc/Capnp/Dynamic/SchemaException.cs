namespace Wetware.Capnp.Dynamic;

/// <summary>
/// A schema is invalid, or a value does not match it: an unknown type, field or enumerant, a number out of range, malformed JSON or text.
/// </summary>
public sealed class SchemaException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">What is wrong.</param>
    public SchemaException(string message)
        : base(message) { }

    /// <summary>Creates the exception.</summary>
    /// <param name="message">What is wrong.</param>
    /// <param name="inner">The cause.</param>
    public SchemaException(string message, Exception inner)
        : base(message, inner) { }
}
