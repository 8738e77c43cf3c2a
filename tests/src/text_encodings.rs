//! Encodes a text in the ways that editors and shells save it: UTF-16, byte order marks, CRLF.

/// Returns the text in UTF-16, little-endian, without a byte order mark.
pub fn utf16(text: &str) -> Vec<u8> {
    text.encode_utf16().flat_map(u16::to_le_bytes).collect()
}

/// Returns files with the lines of `text`, in other encodings and with other line ends than LF.
pub fn in_all_encodings(text: &str) -> [Vec<u8>; 7] {
    let big_endian = |text: &str| text.encode_utf16().flat_map(u16::to_be_bytes).collect();
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    [
        text.replace('\n', "\r").into(),
        // Files of one line each, concatenated.
        text.replace('\n', "\n\u{feff}").into(),
        utf16(&windows),
        big_endian(&windows),
        utf16(text),
        big_endian(text),
        windows.into(),
    ]
}

/// Returns files with this line that cannot be decoded, each with the message about it.
pub fn undecodable(line: &str) -> [(Vec<u8>, &'static str); 4] {
    let line = format!("\u{feff}{line}\r\n");
    let utf32 = line.chars().map(u32::from).flat_map(u32::to_le_bytes);
    let invalid_utf16 =
        "line 2: the file begins as UTF-16, but this line is not valid UTF-16. Save it as UTF-8.";
    [
        (
            utf32.collect(),
            "line 1: the file is UTF-32. Save it as UTF-8.",
        ),
        ([utf16(&line), vec![b'#']].concat(), invalid_utf16),
        ([utf16(&line), vec![0, 0xd8]].concat(), invalid_utf16),
        (
            [line.as_bytes(), &utf16(&line)].concat(),
            "line 2: the line has NUL bytes, like UTF-16. Save the whole file as UTF-8.",
        ),
    ]
}
