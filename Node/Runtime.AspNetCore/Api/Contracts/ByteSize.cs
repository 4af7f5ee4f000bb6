namespace Wetware.AspNetCore.Api.Contracts;

/// <summary>A number of bytes, which JSON can also spell like "64MiB".</summary>
internal readonly record struct ByteSize(ulong Bytes);
