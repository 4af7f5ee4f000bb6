namespace Wetware.Compiler.Request;

/// <summary>The input is not a valid CodeGeneratorRequest, or C# cannot express the schema. The message is for the user.</summary>
internal sealed class RequestException(string message) : Exception(message);
